import type { Definition, RuleWithOperations } from '@flotilla/api';
import type { AdmissionRequest } from '../admission.js';

/** A resource rule of an admission webhook or policy. Only policy rules can have `resourceNames`. */
export interface MatchRule extends RuleWithOperations {
  readonly resourceNames?: readonly string[];
}

/**
 * Matches a request against rules.
 * @returns the matched definition, which with `matchPolicy: Equivalent` may be another version of
 *   the requested resource; undefined if no rule matches
 */
export function matchRules(
  rules: readonly MatchRule[],
  request: AdmissionRequest,
  definitions: readonly Definition[],
  matchPolicy: string | undefined,
): Definition | undefined {
  const { definition } = request;
  if (rules.some((rule) => matches(rule, request, definition))) return definition;
  if (matchPolicy !== 'Equivalent') return undefined;
  const equivalents = definitions.filter((other) => other.storagePath === definition.storagePath);
  for (const rule of rules) {
    // Also consider CRD versions that are no longer served, so that a rule for such a version still matches
    // the custom resource.
    const unserved = (rule.apiVersions ?? []).flatMap(
      (version) => definition.unservedVersion?.(`${definition.group}/${version}`) ?? [],
    );
    const equivalent = [...equivalents, ...unserved].find((other) => matches(rule, request, other));
    if (equivalent !== undefined) return equivalent;
  }
  return undefined;
}

function matches(rule: MatchRule, request: AdmissionRequest, definition: Definition): boolean {
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], resourceNames = [] } = rule;
  return (
    inScope(rule.scope, definition) &&
    has(operations, request.operation) &&
    has(apiGroups, definition.group) &&
    has(apiVersions, definition.version) &&
    resources.some((resource) => isResource(resource, definition.plural, request.subresource)) &&
    (resourceNames.length === 0 || resourceNames.includes(request.name))
  );
}

function has(items: readonly string[], wanted: string): boolean {
  return items.includes('*') || items.includes(wanted);
}

function inScope(scope: string | undefined, { namespaced }: Definition): boolean {
  if (scope === 'Namespaced') return namespaced;
  return scope === 'Cluster' ? !namespaced : true;
}

/**
 * Matches a resource pattern: `pods`, `pods/status`, `pods/*`, `*`, or `*` followed by `/status`.
 */
function isResource(text: string, plural: string, subresource: string): boolean {
  const slash = text.indexOf('/');
  const resource = slash < 0 ? text : text.slice(0, slash);
  const sub = slash < 0 ? '' : text.slice(slash + 1);
  return (resource === '*' || resource === plural) && (sub === '*' || sub === subresource);
}

/** Webhook and policy configurations bypass webhooks, so that a broken one can be fixed. */
export function isExempt({ definition }: AdmissionRequest): boolean {
  return definition.group === 'admissionregistration.k8s.io';
}
