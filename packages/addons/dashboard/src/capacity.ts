import { type Draft, type PodSpec, parseQuantity, podAmounts, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';

/** A node's requested and allocatable amounts of CPU (in cores) or memory (in bytes). */
type Share = [requested: number, allocatable: number];

function amount(quantity = '0'): number {
  return Number(parseQuantity(quantity).nano) / 1e9;
}

/**
 * Returns the requested and allocatable CPU and memory by node name. The server sums the requests, so that
 * the browser does not have to load every pod's spec.
 * @throws StatusError
 */
export async function capacity(client: ApiClient): Promise<Record<string, { cpu: Share; memory: Share }>> {
  const [nodes, pods] = await Promise.all([
    client.resource(resourceTypes.nodes).list(),
    client.resource(resourceTypes.pods).list({ fieldSelector: 'spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed' }),
  ]);
  const shares = new Map<string, { cpu: Share; memory: Share }>();
  for (const { metadata, status } of nodes.items)
    shares.set(metadata.name, {
      cpu: [0, amount(status?.allocatable?.['cpu'])],
      memory: [0, amount(status?.allocatable?.['memory'])],
    });
  for (const { spec } of pods.items) {
    const node = shares.get(spec.nodeName ?? '');
    if (node === undefined) continue;
    const requests = podAmounts(spec as Draft<PodSpec>, 'requests'); // The cast is safe: podAmounts only reads the spec.
    for (const resource of ['cpu', 'memory'] as const)
      node[resource][0] += amount(requests[resource]) + amount(spec.overhead?.[resource]);
  }
  return Object.fromEntries(shares);
}
