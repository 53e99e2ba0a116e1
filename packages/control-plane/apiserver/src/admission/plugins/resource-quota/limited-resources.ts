import {
  compareQuantities,
  inQuotaScopes,
  type QuotaRequest,
  quotaNamesOf,
  quotaUsageOf,
  type ResourceQuota,
  type ScopedResourceSelectorRequirement as Scope,
} from '@flotilla/api';
import type { ConfigNode } from '@flotilla/config';

/** What a namespace may consume only if one of its quotas covers it. */
export interface LimitedResource {
  readonly group: string;
  readonly resource: string;
  /** Parts of the names of quota entries, such as `.storageclass.storage.k8s.io/`. */
  readonly nameParts: readonly string[];
  readonly scopes: readonly Scope[];
}

const scopeNames = [
  'BestEffort',
  'CrossNamespacePodAffinity',
  'NotBestEffort',
  'NotTerminating',
  'PriorityClass',
  'Terminating',
  'VolumeAttributesClass',
] as const;

/** @throws ConfigError */
export function readLimitedResources(settings: ConfigNode): readonly LimitedResource[] {
  const isOld = /^resourcequota\.admission\.k8s\.io\/v1(alpha|beta)1$/.test(settings.requiredText('apiVersion'));
  if (!isOld) settings.oneOf('apiVersion', ['apiserver.config.k8s.io/v1']);
  settings.oneOf('kind', [isOld ? 'Configuration' : 'ResourceQuotaConfiguration']);
  return settings.nodes('limitedResources').map((node) => ({
    group: node.text('apiGroup') ?? '',
    resource: node.requiredText('resource'),
    nameParts: node.texts('matchContains'),
    scopes: node.nodes('matchScopes').map((scope) => ({
      scopeName: scope.oneOf('scopeName', scopeNames),
      operator: scope.oneOf('operator', ['In', 'NotIn', 'Exists', 'DoesNotExist']),
      values: scope.texts('values'),
    })),
  }));
}

/** Returns the rejection message if a request consumes something limited that no quota covers. */
export function missingQuota(
  limits: readonly LimitedResource[],
  quotas: readonly ResourceQuota[],
  { resource, object, old, claims }: QuotaRequest,
  nowMs: number,
): string | undefined {
  const usage = quotaUsageOf(resource, object, nowMs, claims);
  const stored = old as QuotaRequest['object'] | undefined; // safe cast: `Draft` only loosens the type
  const before = stored === undefined ? {} : quotaUsageOf(resource, stored, nowMs);
  const grown = quotaNamesOf(resource, Object.keys(usage)).filter(
    (name) => compareQuantities(usage[name] ?? '0', before[name] ?? '0') > 0,
  );
  if (grown.length === 0) return undefined;

  const covering = quotas.filter(({ spec = {} }) => inQuotaScopes(spec, resource, object));
  const parts = limits.flatMap((limit) =>
    limit.group === resource.group && limit.resource === resource.resource ? limit.nameParts : [],
  );
  const names = grown.filter(
    (name) => parts.some((part) => name.includes(part)) && covering.every(({ status }) => status?.hard?.[name] === undefined),
  );
  if (names.length > 0) return `insufficient quota to consume: ${names.sort().join(',')}`;

  // Each scope of a quota counts by itself, even if the object is outside the quota's other scopes.
  const matches = (scope: Scope) => inQuotaScopes({ scopeSelector: { matchExpressions: [scope] } }, resource, object);
  const covered = new Set(
    quotas
      .flatMap(scopesOf)
      .filter(matches)
      .map(({ scopeName }) => scopeName),
  );
  const uncovered = limits.flatMap(({ scopes }) => scopes).filter((scope) => matches(scope) && !covered.has(scope.scopeName));
  const texts = uncovered.map(({ scopeName, operator, values = [] }) => `{${scopeName} ${operator} [${values.join(' ')}]}`);
  return texts.length === 0 ? undefined : `insufficient quota to match these scopes: [${texts.join(' ')}]`;
}

function scopesOf({ spec: { scopes = [], scopeSelector } = {} }: ResourceQuota): readonly Scope[] {
  return [...scopes.map((scopeName): Scope => ({ scopeName, operator: 'Exists' })), ...(scopeSelector?.matchExpressions ?? [])];
}
