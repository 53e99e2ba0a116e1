import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type APIService,
  type EndpointSlice,
  type Endpoints,
  hasReason,
  type KubernetesObject,
  type Service,
} from '@flotilla/api';
import { backoffMs, sleep } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { systemClock, systemRandom } from '@flotilla/process';
import { checkoutRoot } from '../checkout.js';
import { openCluster } from '../cluster-client.js';
import type { Cluster, Host } from '../topology/cluster.js';
import { certificateNames, kubeconfigNames } from '../topology/credential-names.js';
import { electedHosts, gatewayHosts, metricsHosts } from '../topology/processes.js';
import { readManifests, typeOf } from './manifests.js';

const retry = { baseMs: 500, maxMs: 5_000 } as const;
const everywhere = ['controller-manager/manifests/local-storage.yaml', 'dashboard/manifests/dashboard.yaml'];
/** For clusters whose hosts have networks of their own: there these processes run. */
const ofProcesses = ['dns/manifests/kube-dns.yaml', 'metrics/manifests/metrics-server.yaml', 'gateway/manifests/gateway.yaml'];
const ofCloud = 'cloud-controller-manager/manifests/rbac.yaml';

const classKinds = ['StorageClass', 'IngressClass'];

/** Where the processes behind a Service run, by its name. */
type AddonHosts = Readonly<Record<string, readonly Host[]>>;

function hostsOfAddons(cluster: Cluster): AddonHosts {
  return { 'kube-dns': electedHosts(cluster), 'metrics-server': metricsHosts(cluster), gateway: gatewayHosts(cluster) };
}

/** Where each host of a control plane has all of them. */
export function addonsEverywhere(controlPlanes: readonly Host[]): AddonHosts {
  return { 'kube-dns': controlPlanes, 'metrics-server': controlPlanes, gateway: controlPlanes };
}

/** What the manifests leave open, since it differs from cluster to cluster. */
interface Particulars {
  readonly dnsAddress: string | undefined;
  readonly hosts: AddonHosts;
  /** PEM. */
  readonly authority: string;
}

/**
 * Makes the cluster's own services known to it: DNS, metrics for `kubectl top` and autoscalers, volumes for claims. Who may do what, the Services
 * that lead to the processes, the default storage class. @param pki the folder with the cluster's authority
 */
export async function applyAddons(
  client: ApiClient,
  cluster: Cluster,
  pki: string,
  hosts: AddonHosts = hostsOfAddons(cluster),
  onlyKinds?: readonly string[],
): Promise<void> {
  const { dnsAddress } = cluster;
  const authority = readFileSync(join(pki, `${certificateNames.ca}.crt`), 'utf8');
  const particulars = { dnsAddress, hosts, authority };
  const manifests = [
    ...everywhere,
    ...(dnsAddress === undefined ? [] : ofProcesses),
    ...(cluster.hasCloudController === true ? [ofCloud] : []),
  ];
  for (const manifest of manifests) {
    const objects = readManifests(join(checkoutRoot, 'packages', manifest));
    if (await isReplaced(client, objects)) continue;
    for (const object of objects.filter(({ kind }) => onlyKinds?.includes(kind) ?? true)) {
      const complete = fillIn(object, particulars);
      await put(client, complete);
      if (complete.kind === 'EndpointSlice') await put(client, endpointsOf(complete as EndpointSlice));
    }
  }
}

/** The same for who cannot wait: tries until the API answers. */
export async function introduceAddons(cluster: Cluster, pki: string): Promise<void> {
  for (let failures = 0; ; failures++) {
    try {
      const client = await openCluster({ kubeconfig: join(pki, kubeconfigNames.admin), stateDir: '' });
      await applyAddons(client, cluster, pki).finally(() => client.close());
      return;
    } catch {
      await sleep(systemClock, backoffMs(failures + 1, retry, systemRandom));
    }
  }
}

/** Whole, not merged: ports of one number with two protocols cannot be told apart in a merge. Others may do the same at the same time. */
export async function put(client: ApiClient, object: KubernetesObject): Promise<void> {
  for (;;) {
    try {
      await putOnce(client, object);
      return;
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists', 'Conflict')) throw error;
    }
  }
}

async function putOnce(client: ApiClient, object: KubernetesObject): Promise<void> {
  const resource = client.resource(typeOf(object));
  // Asked first: a Service that is there already is refused for its address, not for its name.
  const existing = await find(client, object);
  if (classKinds.includes(object.kind) && (await resource.list()).items.length > 0) return; // which there are, and which is the default, is yours to say
  if (existing === undefined) await resource.create(object);
  else {
    const { resourceVersion = '' } = existing.metadata;
    await resource.update({ ...object, metadata: { ...object.metadata, resourceVersion } });
  }
}

/** Whether somebody runs pods of his own in the place of our process, such as upstream's metrics-server: its Service selects them. */
async function isReplaced(client: ApiClient, objects: readonly KubernetesObject[]): Promise<boolean> {
  const service = objects.find(({ kind }) => kind === 'Service');
  const existing = service && ((await find(client, service)) as Service | undefined);
  return Object.keys(existing?.spec.selector ?? {}).length > 0;
}

async function find(client: ApiClient, object: KubernetesObject): Promise<KubernetesObject | undefined> {
  const { name = '', namespace } = object.metadata;
  try {
    return await client.resource(typeOf(object)).get(name, { namespace });
  } catch (error) {
    if (hasReason(error, 'NotFound')) return undefined;
    throw error;
  }
}

/** The same addresses for clients of the older API, such as the Prometheus operator. No controller writes them for a Service without a selector. */
function endpointsOf({ metadata: { name = '', namespace = '' }, endpoints, ports = [] }: EndpointSlice): Endpoints {
  const addresses = endpoints.flatMap((endpoint) => endpoint.addresses.map((ip) => ({ ip })));
  const subset = { addresses, ports: ports.map(({ port = 0, ...rest }) => ({ ...rest, port })) };
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: { name, namespace, labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } },
    subsets: addresses.length === 0 ? [] : [subset],
  };
}

function fillIn(object: KubernetesObject, { dnsAddress, hosts, authority }: Particulars): KubernetesObject {
  const { name = '' } = object.metadata;
  // The kind tells the type.
  switch (object.kind) {
    case 'Service':
      return name === 'kube-dns'
        ? ({ ...object, spec: { ...(object as Service).spec, clusterIP: dnsAddress } } as Service)
        : object;
    case 'APIService': {
      const { spec } = object as APIService;
      return { ...object, spec: { ...spec, caBundle: Buffer.from(authority).toString('base64') } } as APIService;
    }
    case 'EndpointSlice': {
      const endpoints = (hosts[name] ?? []).map(({ address, name: nodeName }) => ({
        addresses: [address],
        conditions: { ready: true },
        // A node prefers its own gateway, which then sees the client's address.
        ...(name === 'gateway' && { nodeName, hints: { forNodes: [{ name: nodeName }] } }),
      }));
      return { ...object, endpoints } as KubernetesObject;
    }
    default:
      return object;
  }
}
