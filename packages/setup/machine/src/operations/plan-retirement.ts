import {
  hardEffects,
  isMirror,
  isReady,
  matchesRequiredNodes,
  matchesTerm,
  type Node,
  type Persisted,
  type PersistentVolume,
  type Pod,
  untoleratedTaint,
} from '@flotilla/api';
import { ConfigError, flotillaVersionIn } from '@flotilla/process';

export interface RetireRequest {
  readonly node: string;
  /** The node that gets the volumes. */
  readonly to?: string | undefined;
  /** Accepts the loss of pods without a controller, and of access to volumes that cannot move. */
  readonly force: boolean;
}

export interface Inventory {
  readonly nodes: readonly Persisted<Node>[];
  readonly volumes: readonly Persisted<PersistentVolume>[];
  /** Those of the retiring node. */
  readonly pods: readonly Persisted<Pod>[];
}

export interface VolumePlan {
  /** Absent if there is nothing to move. All volumes go to one node, because a pod may need several. */
  readonly move?: { readonly to: string; readonly names: readonly string[]; readonly titles: string };
  readonly losses: readonly string[];
}

export const podName = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;
export const hasEnded = ({ status }: Pod): boolean => status?.phase === 'Succeeded' || status?.phase === 'Failed';
const controllerKind = ({ metadata }: Pod) => metadata.ownerReferences?.find(({ controller }) => controller)?.kind;

/** Static pods and those of DaemonSets would come back, so they run until the machine stops. */
export function isDrained(pod: Pod): boolean {
  return !hasEnded(pod) && !isMirror(pod) && controllerKind(pod) !== 'DaemonSet';
}

export function usesVolume({ metadata, spec }: Pod, volume: PersistentVolume): boolean {
  const claim = volume.spec?.claimRef;
  if (claim === undefined || claim.namespace !== metadata.namespace) return false;
  return spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim.name) === true;
}

function volumeTitle({ metadata, spec }: Persisted<PersistentVolume>): string {
  return spec?.claimRef === undefined ? metadata.name : `${metadata.name} (${spec.claimRef.namespace}/${spec.claimRef.name})`;
}

/** The volumes that no other node can use. */
function volumesOn(name: string, { nodes, volumes }: Omit<Inventory, 'pods'>): readonly Persisted<PersistentVolume>[] {
  return volumes.filter(({ spec }) => {
    const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
    const matching = nodes.filter((node) => terms.some((term) => matchesTerm(term, node)));
    return matching.length === 1 && matching[0]?.metadata.name === name;
  });
}

/** @throws ConfigError if something would be lost without `force`, or no node can take the volumes */
export function planVolumes(node: Persisted<Node>, { to, force }: RetireRequest, inventory: Inventory): VolumePlan {
  const { name } = node.metadata;
  const own = volumesOn(name, inventory);
  const isStandard = ({ metadata }: PersistentVolume) =>
    metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === 'flotilla.local/folder';
  const movable = isReady(node) ? own.filter(isStandard) : [];
  const why = isReady(node) ? 'it is not a standard volume' : 'the node is not ready';
  const losses = [
    ...own
      .filter((volume) => !movable.includes(volume))
      .map((volume) => `the volume ${volumeTitle(volume)} cannot move, because ${why}`),
    ...inventory.pods
      .filter((pod) => isDrained(pod) && controllerKind(pod) === undefined)
      .map((pod) => `the pod ${podName(pod)} has no controller that would recreate it`),
  ];
  if (losses.length > 0 && !force)
    throw new ConfigError(`cannot retire ${name}:\n  ${losses.join('\n  ')}\nMove these yourself, or give them up with --force.`);
  if (movable.length === 0) return { losses };
  const users = inventory.pods.filter((pod) => isDrained(pod) && movable.some((volume) => usesVolume(pod, volume)));
  const fits = (other: Node, pod?: Pod) =>
    untoleratedTaint(other.spec?.taints, pod?.spec.tolerations, hardEffects) === undefined &&
    (pod === undefined || matchesRequiredNodes(pod, other));
  const isSuitable = (other: Node) =>
    other.spec?.unschedulable !== true && (users.length === 0 ? fits(other) : users.every((pod) => fits(other, pod)));
  const [target] = inventory.nodes
    .filter(
      (other) =>
        other !== node && isReady(other) && flotillaVersionIn(other.status?.nodeInfo?.kubeletVersion ?? '') !== undefined,
    )
    .filter((other) => (to === undefined ? isSuitable(other) : other.metadata.name === to))
    .map(({ metadata }) => ({ name: metadata.name, load: volumesOn(metadata.name, inventory).length }))
    .sort((a, b) => a.load - b.load);
  const titles = movable.map(volumeTitle).join(', ');
  if (target !== undefined)
    return { losses, move: { to: target.name, names: movable.map(({ metadata }) => metadata.name), titles } };
  throw new ConfigError(
    to === undefined
      ? `no other ready node accepts the pods of ${titles}; join one, or choose one with --to`
      : `--to: "${to}" is not another ready node with Flotilla's kubelet; see "kubectl get nodes"`,
  );
}

/**
 * @param remaining the addresses of the other store members
 * @throws ConfigError unless a majority of them is ready
 */
export function checkQuorum(name: string, remaining: readonly string[], ready: readonly string[]): void {
  if (2 * ready.length > remaining.length) return;
  const down = remaining.filter((address) => !ready.includes(address)).join(', ');
  throw new ConfigError(`cannot retire ${name}: the store would lose its quorum; first start or retire the members at ${down}`);
}
