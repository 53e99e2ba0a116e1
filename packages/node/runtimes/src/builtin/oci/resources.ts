import { containerProcessesMax } from '../../limits.js';
import { cpuBandwidth, cpuShares } from '../../pod-cgroups.js';
import type { ContainerResources } from '../../runtime.js';
import type { KubepodsCgroup } from '../cgroups.js';
import type { SpecResources } from './spec.js';

/** A container's limits, for the controllers that the node has. */
export function specResources(resources: ContainerResources, { version, controllers }: KubepodsCgroup): SpecResources {
  const { memoryBytes, pids = containerProcessesMax, cpuRequestMillis, singleProcessOomKill } = resources;
  const has = (controller: string) => controllers.includes(controller);
  const swapBytes = version === 2 ? (resources.swapBytes ?? 0) : 0;
  const unified = {
    'memory.oom.group': singleProcessOomKill ? '0' : '1',
    ...(has('swap') && { 'memory.swap.max': String(swapBytes) }),
  };
  return {
    ...(has('memory') && memoryBytes
      ? { memory: { limit: memoryBytes, ...(has('swap') && { swap: memoryBytes + swapBytes }) } }
      : {}),
    ...(has('memory') && version === 2 && { unified }),
    ...(has('cpu') && { cpu: { shares: cpuShares(cpuRequestMillis), ...cpuBandwidth(resources) } }),
    ...(has('pids') && { pids: { limit: pids } }),
  };
}
