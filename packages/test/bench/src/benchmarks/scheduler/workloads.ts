import type { PodSpec } from '@flotilla/api';

/** The number of pods that share a topology spread or anti-affinity constraint, like a Deployment's replicas. */
const podsPerGroup = 50;
export const zones = 3;
export const zoneLabel = 'topology.kubernetes.io/zone';

export type Workload = (group: number) => Partial<PodSpec>;

/** The scheduling constraints of each workload, as a function of the pod's group number. */
export const workloads: Readonly<Record<string, Workload>> = {
  plain: () => ({}),
  spreading: (group) => ({
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: zoneLabel, whenUnsatisfiable: 'DoNotSchedule', labelSelector: selector(group) },
    ],
  }),
  'anti-affinity': (group) => ({
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: 'kubernetes.io/hostname', labelSelector: selector(group) },
        ],
      },
    },
  }),
};

export const requests = { cpu: '100m', memory: '100Mi' };
export const allocatable = { cpu: '32', memory: '64Gi', pods: '110' };

/** The fewest nodes on which all pods of a workload fit. Pods of a group with anti-affinity need a node each. */
export function nodesNeeded(workload: string, pods: number): number {
  return Math.max(
    Math.ceil(pods / Number(allocatable.pods)),
    workload === 'anti-affinity' ? Math.min(pods, podsPerGroup + 1) : 0,
  );
}

/** @returns a pod's labels and the spec fields from its workload */
export function shapeOf(index: number, workload: Workload): { labels: Record<string, string>; spec: Partial<PodSpec> } {
  const group = Math.floor(index / podsPerGroup);
  return { labels: { group: `g${group}` }, spec: workload(group) };
}

function selector(group: number) {
  return { matchLabels: { group: `g${group}` } };
}
