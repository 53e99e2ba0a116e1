import { type Event, resourceTypes } from '@flotilla/api';
import type { Warning } from './finding.ts';
import { recentPressureSeconds } from './limits.ts';
import { count, listText } from './text.ts';
import { eventTime, secondsSince, type View } from './view.ts';

/** Explains recent shortages of a machine. They are no findings, because the cluster has recovered from each by itself. */
export function pressureWarnings(view: View): readonly Warning[] {
  const events = (view.list(resourceTypes.events) ?? []).filter(
    (event) => event.type === 'Warning' && secondsSince(view, eventTime(event)) < recentPressureSeconds,
  );
  return [...grownWorkloads(events), ...slowControlPlane(events)];
}

/** The kubelet annotates the event of a pod that it evicts after its memory has grown. */
function grownWorkloads(events: readonly Event[]): readonly Warning[] {
  const subjectOf = ({ metadata: { namespace, annotations } }: Event) =>
    annotations?.['grown_workload'] && `${annotations['grown_workload']} in namespace ${namespace}`;
  const byWorkload = Map.groupBy(
    events.filter(({ reason }) => reason === 'Evicted'),
    subjectOf,
  );
  return [...byWorkload].flatMap(([subject, evictions]) => {
    if (!subject) return [];
    return {
      reason: 'MemoryGrowth',
      subject,
      cause: `${subject} grew until its node ran out of memory, and was evicted ${count(evictions.length, 'time')} in the last hour`,
      fix: 'If it leaks, correct that, and give it a memory limit (mem_limit in a Compose file). If it needs the memory, use a larger machine.',
    };
  });
}

function slowControlPlane(events: readonly Event[]): readonly Warning[] {
  const leases = events
    .filter(({ reason, metadata }) => reason === 'LeadershipLost' && metadata.namespace === 'kube-system')
    .map(({ involvedObject }) => involvedObject.name ?? '');
  if (leases.length === 0) return [];
  return [
    {
      reason: 'SlowControlPlane',
      cause: `In the last hour, ${listText([...new Set(leases)].sort())} had to pause, because the API responded too slowly`,
      fix: 'Check the CPU and disk load of the control planes. A burstable VM may have used up its credits: set CPU limits on busy services, or use a larger VM.',
    },
  ];
}
