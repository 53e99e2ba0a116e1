import { type Node, nodeProbeConditions } from '@flotilla/api';

export interface NodeEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

/** Kubernetes' event reasons for the statuses that a kubelet gives its conditions. */
const reasons: Readonly<Record<string, string>> = {
  'Ready True': 'NodeReady',
  'Ready False': 'NodeNotReady',
  'MemoryPressure True': 'NodeHasInsufficientMemory',
  'MemoryPressure False': 'NodeHasSufficientMemory',
  'DiskPressure True': 'NodeHasDiskPressure',
  'DiskPressure False': 'NodeHasNoDiskPressure',
  'PIDPressure True': 'NodeHasInsufficientPID',
  'PIDPressure False': 'NodeHasSufficientPID',
};

/** The events that `kubectl describe node` shows for a change of the Node. */
export function nodeEvents(before: Node, after: Node): readonly NodeEvent[] {
  const { name } = after.metadata;
  const changes = (after.status?.conditions ?? [])
    .filter(({ type, status }) => before.status?.conditions?.find((old) => old.type === type)?.status !== status)
    .flatMap(({ type, status }) => reasons[`${type} ${status}`] ?? []);
  const { unschedulable = false } = after.spec ?? {};
  if (unschedulable !== (before.spec?.unschedulable ?? false))
    changes.push(unschedulable ? 'NodeNotSchedulable' : 'NodeSchedulable');
  const events = changes.map(
    (reason): NodeEvent => ({ type: 'Normal', reason, message: `Node ${name} status is now: ${reason}` }),
  );
  events.push(...probeEvents(before, after));
  const bootId = after.status?.nodeInfo?.bootID;
  const oldBootId = before.status?.nodeInfo?.bootID;
  if (!oldBootId || oldBootId === bootId) return events;
  return [{ type: 'Warning', reason: 'Rebooted', message: `Node ${name} has been rebooted, boot id: ${bootId}` }, ...events];
}

/** A warning for each problem that the node's probes find, and an event when it is over. */
function probeEvents(before: Node, after: Node): readonly NodeEvent[] {
  return (after.status?.conditions ?? []).flatMap(({ type, status, reason = '', message = '' }): NodeEvent | [] => {
    if (!nodeProbeConditions.includes(type)) return [];
    const old = before.status?.conditions?.find((condition) => condition.type === type);
    if (status === 'True' && old?.message !== message) return { type: 'Warning', reason: type, message };
    return status === 'False' && old?.status === 'True' ? { type: 'Normal', reason, message } : [];
  });
}
