import type { Attributes, PolicyRule } from '../authorizer.js';

/** Whether one rule covers the request (RBAC reference, "Referring to resources"). */
export function ruleAllows(rule: PolicyRule, attributes: Attributes): boolean {
  if (!includesOrWildcard(rule.verbs, attributes.verb)) return false;
  if (!attributes.isResourceRequest) return pathMatches(rule.nonResourceURLs, attributes.path);
  return (
    includesOrWildcard(rule.apiGroups, attributes.apiGroup) &&
    resourceMatches(rule.resources, attributes.resource, attributes.subresource) &&
    nameMatches(rule.resourceNames, attributes.name)
  );
}

export function includesOrWildcard(allowed: readonly string[] | undefined, wanted: string): boolean {
  return allowed !== undefined && (allowed.includes('*') || allowed.includes(wanted));
}

/**
 * `*` matches everything, and `pods/log` one subresource. A `*` before the slash matches that
 * subresource of any resource.
 */
function resourceMatches(allowed: readonly string[] | undefined, resource: string, subresource: string): boolean {
  if (allowed === undefined) return false;
  if (allowed.includes('*')) return true;
  if (subresource === '') return allowed.includes(resource);
  return allowed.includes(`${resource}/${subresource}`) || allowed.includes(`*/${subresource}`);
}

function nameMatches(allowed: readonly string[] | undefined, name: string): boolean {
  return allowed === undefined || allowed.length === 0 || allowed.includes(name);
}

export function pathMatches(allowed: readonly string[] | undefined, path: string): boolean {
  if (allowed === undefined) return false;
  for (const pattern of allowed) {
    if (pattern === path) return true;
    if (pattern.endsWith('*') && path.startsWith(withoutTrailingStars(pattern))) return true;
  }
  return false;
}

function withoutTrailingStars(pattern: string): string {
  let end = pattern.length;
  while (pattern[end - 1] === '*') end--;
  return pattern.slice(0, end);
}
