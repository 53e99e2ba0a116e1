import { ignoreNotFound, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** What a role lets its user do that can lead to more access, or to access that outlasts the role. */
export interface Powers {
  readonly runsPods: boolean;
  /** Whether the user can act as the ServiceAccounts of a namespace. */
  readonly getsTokens: boolean;
  readonly readsSecrets: boolean;
  readonly bindsRoles: boolean;
  readonly writes: boolean;
  /** Whether the user can change the Pod Security label of a namespace, or get a role that can. */
  readonly liftsLimits: boolean;
}

const workloads = [
  'pods',
  'replicationcontrollers',
  'deployments',
  'replicasets',
  'statefulsets',
  'daemonsets',
  'jobs',
  'cronjobs',
];
const writes = ['create', 'update', 'patch'];

/**
 * A role that does not exist is assumed to have allowed everything.
 * @param namespace that of a Role; omit it for a ClusterRole
 */
export async function powersOf(client: ApiClient, role: string, namespace?: string): Promise<Powers> {
  const read = () =>
    namespace === undefined
      ? client.resource(resourceTypes.clusterRoles).get(role)
      : client.resource(resourceTypes.roles).get(role, { namespace });
  const found = role === '' ? undefined : await read().catch(ignoreNotFound);
  const hasAny = (granted: readonly string[] = [], wanted: readonly string[]) =>
    granted.some((value) => value === '*' || wanted.includes(value));
  const allows = (verbs: readonly string[], resources: readonly string[]) =>
    !found || (found.rules ?? []).some((rule) => hasAny(rule.verbs, verbs) && hasAny(rule.resources, resources));
  const runsPods = allows(writes, [...workloads, 'pods/exec', 'pods/attach', 'pods/ephemeralcontainers']);
  const readsSecrets = runsPods || allows(['get', 'list', 'watch'], ['secrets']);
  return {
    runsPods,
    readsSecrets,
    getsTokens: readsSecrets || allows(['create'], ['serviceaccounts/token']) || allows(['impersonate'], ['serviceaccounts']),
    bindsRoles: allows(writes, ['rolebindings', 'clusterrolebindings']),
    writes: !found || (found.rules ?? []).some((rule) => hasAny(rule.verbs, writes)),
    liftsLimits: allows(['update', 'patch'], ['namespaces']) || allows(['bind', 'escalate'], ['roles', 'clusterroles']),
  };
}
