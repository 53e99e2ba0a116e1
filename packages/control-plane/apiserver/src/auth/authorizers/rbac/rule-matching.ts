// A list of a rule grants something if it has one of a few entries, such as `get` or `*` for the verb `get`.
// So a request is expanded into those entries once, and then compared with any number of rules.
import type { Attributes, PolicyRule } from '../authorizer.js';

/** Returns a test of whether a rule allows the request (RBAC reference, "Referring to resources"). */
export function allowsRequest(request: Attributes): (rule: PolicyRule) => boolean {
  const verbs = [request.verb, '*'];
  if (!request.isResourceRequest) return (rule) => listsAny(rule.verbs, verbs) && pathMatches(rule.nonResourceURLs, request.path);

  const groups = [request.apiGroup, '*'];
  const resources = resourceEntries(request.resource, request.subresource === '' ? undefined : request.subresource);
  return (rule) =>
    listsAny(rule.verbs, verbs) &&
    listsAny(rule.apiGroups, groups) &&
    listsAny(rule.resources, resources) &&
    (hasAllNames(rule) || listsAny(rule.resourceNames, [request.name]));
}

/** The entries of `resources` that grant a resource or its subresource. No entry grants all subresources of just one resource. */
export function resourceEntries(resource: string, subresource: string | undefined): readonly string[] {
  return subresource === undefined ? [resource, '*'] : [`${resource}/${subresource}`, `*/${subresource}`, '*'];
}

export function listsAny(list: readonly string[] | undefined, entries: readonly string[]): boolean {
  return list !== undefined && entries.some((entry) => list.includes(entry));
}

export function hasAllNames({ resourceNames = [] }: PolicyRule): boolean {
  return resourceNames.length === 0;
}

/** A pattern is a path, or a prefix of paths that is followed by asterisks. */
export function pathMatches(patterns: readonly string[] | undefined, path: string): boolean {
  return (patterns ?? []).some((pattern) => {
    const prefix = withoutTrailingStars(pattern);
    return prefix === pattern ? path === pattern : path.startsWith(prefix);
  });
}

function withoutTrailingStars(pattern: string): string {
  let end = pattern.length;
  while (pattern[end - 1] === '*') end--;
  return pattern.slice(0, end);
}
