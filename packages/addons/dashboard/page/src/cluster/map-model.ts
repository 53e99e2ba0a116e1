import type { Finding } from '@flotilla/why';
import { type Column, cellText, type Row, sorted } from '../tables/table-rows.ts';

export interface LabProcess {
  readonly name: string;
  readonly component: string;
  readonly host: string;
  readonly role: string;
  readonly pid: number;
  readonly healthy: boolean;
  readonly restarts: number;
  readonly rssBytes: number;
  readonly paused: boolean;
  readonly slow: boolean;
  readonly wanted: boolean;
}

export interface LabHost {
  readonly name: string;
  readonly cut: boolean;
  readonly slow: boolean;
}

export const podStates = ['running', 'pending', 'failing', 'unknown', 'terminating', 'completed'] as const;
type PodState = (typeof podStates)[number];

export interface MapPod {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly status: string;
  readonly state: PodState;
}

export interface MapNode {
  readonly name: string;
  /** The node's STATUS column as kubectl prints it, such as `Ready,SchedulingDisabled`. */
  readonly status: string;
  readonly isReady: boolean;
  readonly pods: readonly MapPod[];
  readonly failing: number;
}

interface Rows {
  readonly columns: readonly Column[];
  readonly rows: ReadonlyMap<string, Row>;
}

export function processState({ pid, healthy, paused, slow, wanted }: LabProcess): string {
  if (!wanted) return 'stopped';
  if (paused) return 'paused';
  if (pid === 0) return 'starting';
  const health = healthy ? 'healthy' : 'unhealthy';
  return slow ? `slow, ${health}` : health;
}

function podState(status: string, ready: string): PodState {
  if (status === 'Terminating') return 'terminating';
  if (status === 'Completed' || status === 'Succeeded') return 'completed';
  const [have, want] = ready.split('/');
  if (status === 'Running') return have === want ? 'running' : 'pending';
  return /^(Pending|ContainerCreating|PodInitializing|SchedulingGated|Init:\d+\/\d+)$/.test(status) ? 'pending' : 'failing';
}

function cellReader({ columns }: Rows, column: string): (row: Row) => string {
  const index = columns.findIndex(({ name }) => name === column);
  return (row) => cellText(row.cells[index]);
}

/** A pod has such a status while its volumes and network are set up, even if that cannot succeed. */
function isBeingSetUp({ status }: MapPod): boolean {
  return /^(ContainerCreating|Init:0\/\d+)$/.test(status);
}

/**
 * Nodes in natural order with their pods, from the API's tables.
 * @param findings tell which of the pods that are being set up are failing
 */
export function placePods(
  nodes: Rows,
  pods: Rows,
  findings: readonly Pick<Finding, 'affected'>[] = [],
): { readonly nodes: readonly MapNode[]; readonly unscheduled: readonly MapPod[] } {
  const statusOf = cellReader(pods, 'Status');
  const readyOf = cellReader(pods, 'Ready');
  const nodeOf = cellReader(pods, 'Node');
  const byNode = new Map([...nodes.rows.values()].map(({ object }) => [object.metadata.name, [] as MapPod[]]));
  const unscheduled: MapPod[] = [];
  const harmed = new Set(findings.flatMap(({ affected }) => affected.map((ref) => `${ref.kind} ${ref.namespace}/${ref.name}`)));
  for (const row of pods.rows.values()) {
    const { uid, name, namespace = '' } = row.object.metadata;
    const status = statusOf(row);
    const pod = { uid, namespace, name, status, state: podState(status, readyOf(row)) };
    const isStuck = isBeingSetUp(pod) && harmed.has(`Pod ${namespace}/${name}`);
    (byNode.get(nodeOf(row)) ?? unscheduled).push(isStuck ? { ...pod, state: 'failing' } : pod);
  }
  const nodeStatusOf = cellReader(nodes, 'Status');
  const placed = sorted([...nodes.rows.values()], [0], false).map((row): MapNode => {
    const { name } = row.object.metadata;
    const status = nodeStatusOf(row);
    const isReady = status.startsWith('Ready');
    // Show running pods on a node that is not Ready as unknown, because their status may be out of date.
    const own = (byNode.get(name) ?? []).map(
      (pod): MapPod => (isReady || pod.state !== 'running' ? pod : { ...pod, state: 'unknown' }),
    );
    return { name, status, isReady, pods: own, failing: own.filter(({ state }) => state === 'failing').length };
  });
  return { nodes: placed, unscheduled };
}

export function processesByHost(processes: readonly LabProcess[]): ReadonlyMap<string, readonly LabProcess[]> {
  const hosts = new Map<string, LabProcess[]>();
  for (const process of processes) {
    const host = process.host || 'this machine';
    hosts.set(host, [...(hosts.get(host) ?? []), process]);
  }
  return hosts;
}
