import {
  claimNamesOf,
  type Event,
  matchesTerm,
  type Node,
  type Persisted,
  type PersistentVolume,
  type Pod,
  resourceTypes,
} from '@flotilla/api';
import { attributeTo, type Finding, finding } from '../finding.js';
import { kubectl, listText } from '../text.js';
import { conditionOf, eventsOf, lastWarning, type View } from '../view.js';
import { pendingRestore } from './backup.js';

const unmountFix =
  'Check that the CSI driver runs on that node, and stop any process there that still uses the volume. The kubelet keeps retrying.';

/** Why a pod cannot be scheduled: it needs a volume that only drained, lost or deleted nodes can reach. */
export function strandedVolumes(view: View, pod: Persisted<Pod>): readonly Finding[] {
  return claimNamesOf(pod).flatMap((claimName) => {
    const claim = view.get(resourceTypes.persistentVolumeClaims, pod.metadata.namespace, claimName);
    const volume = claim?.spec.volumeName
      ? view.get(resourceTypes.persistentVolumes, undefined, claim.spec.volumeName)
      : undefined;
    return claim && volume ? attributeTo(pod, attributeTo(claim, stranded(view, volume))) : [];
  });
}

function stranded(view: View, volume: Persisted<PersistentVolume>): readonly Finding[] {
  const restoring = pendingRestore(volume);
  if (restoring.length > 0) return restoring;
  const terms = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms;
  const nodes = terms && view.list(resourceTypes.nodes)?.filter((node) => terms.some((term) => matchesTerm(term, node)));
  const isReady = (node: Node) => conditionOf(node, 'Ready', 'True') !== undefined;
  if (nodes === undefined || nodes.some((node) => isReady(node) && node.spec?.unschedulable !== true)) return [];
  const { name } = volume.metadata;
  const evidence = ['The volume cannot move, so its pod can run nowhere else.'];
  const abandon = 'To start over without the data, delete the claim and the pod.';
  const drained = nodes.find(isReady)?.metadata.name;
  if (drained !== undefined) {
    const cause = `Volume ${name} is on node ${drained}, which is drained or cordoned`;
    const fix = `Uncordon the node when its maintenance is finished. ${abandon}`;
    return [
      finding(volume, { reason: 'VolumeOnDrainedNode', cause, evidence, fix, command: kubectl(undefined, 'uncordon', drained) }),
    ];
  }
  const cause =
    nodes.length === 0
      ? `Volume ${name} is on a node that is no longer in the cluster`
      : `Volume ${name} is on node ${listText(nodes.map(({ metadata }) => metadata.name))}, which is not Ready`;
  return [finding(volume, { reason: 'VolumeOnLostNode', cause, evidence, fix: `Bring the node back. ${abandon}` })];
}

/** Why a pod stays Terminating although its containers have stopped. */
export function failingUnmount(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { name, deletionTimestamp } = pod.metadata;
  const warning = deletionTimestamp === undefined ? undefined : lastWarning(view, pod, /^FailedUnmount$/);
  if (warning === undefined) return [];
  return [
    finding(pod, {
      reason: 'FailedUnmount',
      cause: `Pod ${name} cannot be deleted: node ${pod.spec.nodeName} fails to unmount its volume`,
      evidence: [warning.message, 'Until then, no other node can use the volume.'],
      fix: unmountFix,
    }),
  ];
}

/** Volumes that stay mounted on a node although their pods are gone. */
export function failingUnstages(view: View, node: Persisted<Node>): readonly Finding[] {
  // Event timestamps have one-second resolution, so on a tie treat UnmountResolved as later than FailedUnmount.
  const rank = ({ lastTimestamp, reason }: Event) => Date.parse(lastTimestamp ?? '') + Number(reason === 'UnmountResolved');
  const events = eventsOf(view, node)
    .filter(({ reason }) => reason === 'FailedUnmount' || reason === 'UnmountResolved')
    .sort((a, b) => rank(b) - rank(a));
  const seen = new Set<string>();
  return events.flatMap(({ reason, message = '' }) => {
    const volume = /volume "([^"]+)"/i.exec(message)?.[1];
    if (volume === undefined || seen.has(volume)) return []; // only a volume's latest event counts
    seen.add(volume);
    if (reason !== 'FailedUnmount') return [];
    return finding(node, {
      reason: 'FailedUnmount',
      cause: `Node ${node.metadata.name} fails to unmount volume ${volume}`,
      evidence: [message, 'Until it succeeds, the volume cannot be detached from the node.'],
      fix: unmountFix,
    });
  });
}
