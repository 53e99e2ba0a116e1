import { isReady, type Persisted, type Pod, podIsTerminal } from '@flotilla/api';
import { type Finding, finding } from '../finding.ts';
import { backoffEventSeconds } from '../limits.ts';
import { kubectlOn } from '../text.ts';
import { eventsOf, eventTime, type View } from '../view.ts';

const backoffReasons = new Set(['ReplacementBackOff', 'FailedDaemonPod', 'SucceededDaemonPod']);

/**
 * Explains why a workload that lacks pods waits before it replaces them.
 * @param pods all of its pods, including terminal ones
 */
export function replacementBackoff(view: View, owner: Persisted, pods: readonly Persisted<Pod>[]): readonly Finding[] {
  const event = eventsOf(view, owner).find(({ reason = '' }) => backoffReasons.has(reason));
  if (event === undefined) return [];
  const eventMs = Date.parse(eventTime(event));
  const createdMs = ({ metadata }: Persisted<Pod>) => Date.parse(metadata.creationTimestamp);
  const isRetrying = pods.some((pod) => !podIsTerminal(pod) && !isReady(pod) && createdMs(pod) > eventMs);
  if (isRetrying || view.nowMs - eventMs > backoffEventSeconds * 1_000) return [];
  const [last] = pods.filter(podIsTerminal).sort((a, b) => createdMs(b) - createdMs(a));
  // A DaemonSet's event names no cause, but its failed pod stays during the backoff.
  const isDaemonSet = owner.kind === 'DaemonSet';
  if (isDaemonSet && last === undefined) return [];
  const detail = isDaemonSet ? (last?.status?.message ?? last?.status?.phase) : event.message?.replace(/^.*?: /, '');
  return [
    finding(owner, {
      reason: 'ReplacementBackOff',
      cause: `The new pods of ${owner.kind} ${owner.metadata.name} keep failing: ${detail}`,
      evidence: [
        last?.spec.nodeName && `Pod ${last.metadata.name} failed on node ${last.spec.nodeName}.`,
        `Its controller waits up to ${isDaemonSet ? 15 : 5} minutes between attempts.`,
      ],
      fix: detail?.includes('The node was low on resource')
        ? 'Make it use less, or give it a limit; a release that changes it ends the wait. If it needs that much, use a larger machine.'
        : 'Remove the cause on the node, or correct the pod template, which ends the wait. If the template has a nodeName, use a nodeSelector instead, so that the scheduler checks the node.',
      command: last && kubectlOn(last, 'describe'),
    }),
  ];
}
