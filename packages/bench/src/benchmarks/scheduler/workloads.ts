import type { PodSpec } from '@flotilla/api';

/** Pods that keep away from one another are that many to a group: a Deployment's replicas. */
const podsPerGroup = 50;
export const zones = 3;
export const zoneLabel = 'topology.kubernetes.io/zone';

export type Workload = (group: number) => Partial<PodSpec>;

/** What the pods ask for beside CPU and memory, by the number of their group. */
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

/** @returns labels of a pod, and what its workload says of it */
export function shapeOf(index: number, workload: Workload): { labels: Record<string, string>; spec: Partial<PodSpec> } {
  const group = Math.floor(index / podsPerGroup);
  return { labels: { group: `g${group}` }, spec: workload(group) };
}

function selector(group: number) {
  return { matchLabels: { group: `g${group}` } };
}
