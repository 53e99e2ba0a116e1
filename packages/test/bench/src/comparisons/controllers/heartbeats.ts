import { hasReason, kinds, type Node } from '@flotilla/api';
import type { ApiClient, Informer } from '@flotilla/client';

const periodMs = 10_000;
const namespace = 'kube-node-lease';
/** A node with this annotation sends no heartbeats. */
export const silentAnnotation = 'silent';

/**
 * Renews the Leases of all nodes, as their kubelets would.
 * @returns a function that stops the renewals
 */
export function keepAlive(client: ApiClient, nodes: Informer<Node>): () => void {
  const leases = client.resource(kinds.leases);
  const renew = async (name: string) => {
    const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime: new Date().toISOString().replace('Z', '000Z') };
    try {
      await leases.patch(name, { spec }, { namespace, type: 'merge' });
    } catch (error) {
      if (!hasReason(error, 'NotFound')) throw error;
      await leases.create({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name, namespace }, spec });
    }
  };
  const renewAll = () => {
    // a failed Lease renewal is retried in the next period
    for (const { metadata } of nodes.list())
      if (metadata.annotations?.[silentAnnotation] === undefined) renew(metadata.name).catch(() => {});
  };
  const removeHandler = nodes.addHandler({ added: renewAll });
  const timer = setInterval(renewAll, periodMs);
  return () => {
    clearInterval(timer);
    removeHandler();
  };
}
