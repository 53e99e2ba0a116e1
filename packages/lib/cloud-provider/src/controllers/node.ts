import { equalJson, type Node, type NodeAddress, type Persisted, resourceTypes } from '@flotilla/api';
import { done, type ManagerContext, type Runnable } from '@flotilla/controller-kit';
import type { InstanceMetadata, Instances } from '../provider.js';

const name = 'cloud-node-controller';
const uninitialized = 'node.cloudprovider.kubernetes.io/uninitialized';
const providedIp = 'alpha.kubernetes.io/provided-node-ip';

/** Initializes the nodes of kubelets with `--cloud-provider=external`, and keeps their addresses current. */
export function startNodeController(
  { informers, recorder, newController }: ManagerContext,
  instances: Instances,
  periodMs: number,
): Runnable {
  const nodes = informers.informer(resourceTypes.nodes);
  const events = recorder(name);
  const reconcile = async (key: string, signal: AbortSignal) => {
    let node = nodes.get(key);
    if (node === undefined || (!isUninitialized(node) && node.spec?.providerID === undefined)) return done;
    const metadata = await instances.metadata(node);
    if (metadata === undefined) {
      if (isUninitialized(node))
        throw new Error('the cloud provider has no instance for this node, so it stays tainted; add it to --cloud-config');
      return { requeueAfterMs: periodMs };
    }
    const addresses = addressesOf(node, metadata);
    // Set the addresses before removing the uninitialized taint, so that no pod is scheduled to a node without addresses.
    if (!equalJson(addresses, node.status?.addresses ?? []))
      node = await nodes.resource.updateStatus({ ...node, status: { ...node.status, addresses } }, { signal });
    if (isUninitialized(node)) {
      await nodes.resource.update(initialized(node, metadata), { signal });
      events.normal(node, 'Synced', 'Node synced successfully');
    }
    return { requeueAfterMs: periodMs };
  };
  return newController(name, { retry: { baseMs: 5, maxMs: periodMs } })
    .for(nodes, { update: (_before, node) => isUninitialized(node) })
    .complete(reconcile);
}

function isUninitialized({ spec }: Node): boolean {
  return spec?.taints?.some(({ key }) => key === uninitialized) === true;
}

/**
 * Each address of the kubelet's `--node-ip` must be one of the provider's, and replaces the others
 * of its type. If the provider reports none, the node keeps its addresses.
 */
function addressesOf({ metadata, status }: Node, { addresses }: InstanceMetadata): readonly NodeAddress[] {
  if (addresses.length === 0) return status?.addresses ?? [];
  const isHostname = ({ type }: NodeAddress) => type === 'Hostname';
  const all = addresses.some(isHostname) ? addresses : [...addresses, ...(status?.addresses?.filter(isHostname) ?? [])];
  const provided = metadata.annotations?.[providedIp];
  if (provided === undefined) return all;
  const preferred = provided.split(',').flatMap((ip) => {
    const matching = all.filter(({ address }) => address === ip);
    if (matching.length === 0) throw new Error(`the kubelet's --node-ip ${ip} is not among the provider's addresses`);
    return matching;
  });
  return [...preferred, ...all.filter(({ type }) => !preferred.some((one) => one.type === type))];
}

function initialized(node: Persisted<Node>, { providerId, instanceType, zone, region }: InstanceMetadata): Persisted<Node> {
  const labels = {
    ...node.metadata.labels,
    ...(instanceType && { 'node.kubernetes.io/instance-type': instanceType, 'beta.kubernetes.io/instance-type': instanceType }),
    ...(zone && { 'topology.kubernetes.io/zone': zone, 'failure-domain.beta.kubernetes.io/zone': zone }),
    ...(region && { 'topology.kubernetes.io/region': region, 'failure-domain.beta.kubernetes.io/region': region }),
  };
  const taints = node.spec?.taints?.filter(({ key }) => key !== uninitialized) ?? [];
  return {
    ...node,
    metadata: { ...node.metadata, labels },
    spec: { ...node.spec, providerID: node.spec?.providerID || providerId, taints },
  };
}
