import { type Event, resourceTypes } from '@flotilla/api';
import type { Warning } from './finding.ts';
import { recentPressureSeconds } from './limits.ts';
import { listText } from './text.ts';
import { eventTime, secondsSince, type View } from './view.ts';

/** Explains recent shortages of a machine. They are no findings, because the cluster has recovered from each by itself. */
export function pressureWarnings(view: View): readonly Warning[] {
  const events = (view.list(resourceTypes.events) ?? []).filter(
    (event) => event.type === 'Warning' && secondsSince(view, eventTime(event)) < recentPressureSeconds,
  );
  return slowControlPlane(events);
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
