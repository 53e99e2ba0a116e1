import { ignoreNotFound, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** What a role lets its user do that can lead to more access, or to access that outlasts the role. */
export interface Powers {
  readonly runsPods: boolean;
  /** Whether the user can act as the ServiceAccounts of a namespace. */
  readonly getsTokens: boolean;
  readonly readsSecrets: boolean;
  readonly bindsRoles: boolean;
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

/** A ClusterRole that does not exist is assumed to have allowed everything. */
export async function powersOf(client: ApiClient, role: string): Promise<Powers> {
  const found = role === '' ? undefined : await client.resource(resourceTypes.clusterRoles).get(role).catch(ignoreNotFound);
  const hasAny = (granted: readonly string[] = [], wanted: readonly string[]) =>
    granted.some((value) => value === '*' || wanted.includes(value));
  const allows = (verbs: readonly string[], resources: readonly string[]) =>
    !found || (found.rules ?? []).some((rule) => hasAny(rule.verbs, verbs) && hasAny(rule.resources, resources));
  const runsPods = allows(writes, [...workloads, 'pods/exec', 'pods/ephemeralcontainers']);
  const readsSecrets = runsPods || allows(['get', 'list', 'watch'], ['secrets']);
  return {
    runsPods,
    readsSecrets,
    getsTokens: readsSecrets || allows(['create'], ['serviceaccounts/token']) || allows(['impersonate'], ['serviceaccounts']),
    bindsRoles: allows(writes, ['rolebindings', 'clusterrolebindings']),
  };
}
