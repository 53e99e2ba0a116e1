import type { BackupVolume, Node } from '@flotilla/api';

/** The keys of a node's `NoSchedule` and `NoExecute` taints. */
export function taintsOf({ spec }: Node): readonly string[] {
  return (spec?.taints ?? []).filter(({ effect }) => effect !== 'PreferNoSchedule').map(({ key }) => key);
}

export function volumeTitle({ name, claim }: BackupVolume): string {
  return claim === undefined ? name : `${claim.namespace}/${claim.name}`;
}

/** The API server's proxy path to a route of a kubelet. */
export function kubeletPath(node: string, ...route: readonly string[]): string {
  return `/api/v1/nodes/${[node, 'proxy', ...route].map(encodeURIComponent).join('/')}`;
}
