import { randomBytes } from 'node:crypto';
import { ignoreNotFound, machineId, nodeOwner, registrationOf, resourceTypes } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { Machine } from '@flotilla/cluster';

/**
 * The ID with which a machine runs `init` or `join`. One that is still part of its cluster keeps its ID, or stays without one.
 * @param nowMs by the cluster's clock, from before the check that the name is free
 */
export function chooseMachineId(before: Machine | undefined, nowMs: number): string | undefined {
  if (before !== undefined && before.isRetired !== true) return before.id;
  return machineId(nowMs, randomBytes(8).toString('hex'));
}

/**
 * Frees the name of the machine on which a snapshot was restored, if the snapshot gives it to a later machine. The only
 * control plane would otherwise take itself for replaced. Its kubelet then registers the Node again.
 */
export async function reclaimName(
  client: Pick<ApiClient, 'resource'>,
  { id, host }: Pick<Machine, 'id' | 'host'>,
  nowMs: number,
): Promise<void> {
  const nodes = client.resource(resourceTypes.nodes);
  const node = await nodes.get(host.name).catch(ignoreNotFound);
  if (node === undefined || nodeOwner(registrationOf(node), id, nowMs) !== 'successor') return;
  await nodes.delete(host.name, { preconditions: { uid: node.metadata.uid } }).catch(ignoreNotFound);
}
