import { totalmem } from 'node:os';
import {
  addAmounts,
  type Container,
  type Draft,
  type Pod,
  type PodSpec,
  podAmounts,
  quantityMilliValue,
  quantityValue,
} from '@flotilla/api';
import type { ContainerResources, PodResources } from '@flotilla/runtimes';
import type { KubeletSettings } from '../configuration/kubelet-configuration.js';
import { isNodeCritical } from './critical.js';

export type CgroupSettings = Partial<Pick<KubeletSettings, 'podPidsLimit' | 'singleProcessOOMKill'>>;

/** The pod's cgroup has a limit only if `spec.resources` or every container has one. The RuntimeClass overhead is added. */
export function podResources({ spec }: Pod, { podPidsLimit = -1 }: CgroupSettings = {}): PodResources {
  // podAmounts only reads the draft.
  const total = (kind: 'requests' | 'limits') => addAmounts(podAmounts(spec as Draft<PodSpec>, kind), spec.overhead ?? {});
  const limit = (name: 'cpu' | 'memory') => {
    const hasLimit = ({ resources }: Pick<Container, 'resources'>) => millis(resources?.limits?.[name]) !== undefined;
    return hasLimit(spec) || [...spec.containers, ...(spec.initContainers ?? [])].every(hasLimit)
      ? total('limits')[name]
      : undefined;
  };
  return {
    memoryBytes: bytes(limit('memory')),
    cpuMillis: millis(limit('cpu')),
    cpuRequestMillis: millis(total('requests')['cpu']),
    pids: podPidsLimit > 0 ? podPidsLimit : undefined,
  };
}

/** A container without a limit gets the pod-level one, so that its program can read it from its own cgroup. */
export function containerResources(pod: Pod, container: Container, settings: CgroupSettings = {}): ContainerResources {
  const { limits = {}, requests = {} } = container.resources ?? {};
  const podLimits = pod.spec.resources?.limits ?? {};
  const cpuMillis = millis(limits['cpu']) ?? millis(podLimits['cpu']);
  return {
    memoryBytes: bytes(limits['memory']) ?? bytes(podLimits['memory']),
    cpuMillis,
    cpuRequestMillis: requests['cpu'] === undefined ? cpuMillis : millis(requests['cpu']),
    oomScoreAdj: oomScoreAdj(pod, bytes(requests['memory']) ?? 0, totalmem()),
    singleProcessOomKill: settings.singleProcessOOMKill,
  };
}

/** Zero means unset, as in Kubernetes. */
function bytes(quantity = '0'): number | undefined {
  return quantityValue(quantity) || undefined;
}

function millis(quantity = '0'): number | undefined {
  return quantityMilliValue(quantity) || undefined;
}

/**
 * Kubernetes' `oom_score_adj` by QoS class. For Burstable pods, a larger memory request lowers the
 * score, so containers that exceed their request are OOM-killed first.
 */
function oomScoreAdj(pod: Pod, requestBytes: number, nodeMemoryBytes: number): number {
  const { status } = pod;
  if (isNodeCritical(pod) || status?.qosClass === 'Guaranteed') return -997;
  if (status?.qosClass === 'BestEffort') return 1_000;
  return Math.min(999, Math.max(3, 1_000 - Math.floor((1_000 * requestBytes) / nodeMemoryBytes)));
}
