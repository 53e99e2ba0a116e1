import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type APIService,
  type EndpointSlice,
  type KubernetesObject,
  type ResourceType,
  resourceTypes,
  type Service,
} from '@flotilla/api';
import { defined } from '@flotilla/base';
import { checkoutRoot } from '../checkout.ts';
import { addonPorts } from '../topology/addon-components.ts';
import type { AddonName } from '../topology/addon-names.ts';
import type { Cluster } from '../topology/cluster.ts';
import { certificateNames } from '../topology/credential-names.ts';
import { readManifests } from './read-manifests.ts';

export const addonNamespace = 'kube-system';

/** The Service in front of an add-on's processes, and how their health is probed. */
export interface AddonService {
  readonly name: string;
  readonly healthPort: number;
  /** The name in the serving certificate. Without it, probes use plain HTTP. */
  readonly serverName?: string;
  readonly readyPath: string;
  /**
   * An HTTP path that succeeds while the add-on is still starting. A process that passes only this probe gets
   * traffic while no other is ready.
   */
  readonly startingPath?: string;
}

export interface Addon {
  readonly name: AddonName;
  /** The path of the add-on's manifest file, relative to `packages/`. */
  readonly manifest: string;
  readonly service?: AddonService;
}

export const addons: readonly Addon[] = [
  { name: 'local-storage', manifest: 'control-plane/controller-manager/manifests/local-storage.yaml' },
  {
    name: 'dns',
    manifest: 'addons/dns/manifests/kube-dns.yaml',
    service: { name: 'kube-dns', healthPort: addonPorts.dnsHealth, readyPath: '/ready' },
  },
  {
    name: 'metrics',
    manifest: 'addons/metrics/manifests/metrics-server.yaml',
    service: {
      name: 'metrics-server',
      healthPort: addonPorts.metrics,
      serverName: `metrics-server.${addonNamespace}.svc`,
      readyPath: '/readyz',
      // Allow traffic before readiness: the metrics server is unready until its second scrape, but API
      // discovery and namespace deletion need its API.
      startingPath: '/healthz',
    },
  },
  {
    name: 'gateway',
    manifest: 'addons/gateway/manifests/gateway.yaml',
    service: { name: 'gateway', healthPort: addonPorts.gatewayHealth, readyPath: '/readyz' },
  },
];

/** The cluster's CA certificate, in PEM. */
export function readCa(pki: string): string {
  return readFileSync(join(pki, `${certificateNames.ca}.crt`), 'utf8');
}

/** The objects of a manifest below `packages/`, with the values that differ between clusters. */
export function addonObjects(
  manifest: string,
  { dnsAddress, dnsPort, hasNodeLoadBalancer }: Cluster,
  caPem: string,
): readonly KubernetesObject[] {
  return readManifests(join(checkoutRoot, 'packages', manifest)).map((object) => {
    if (object.kind === 'EndpointSlice' && dnsPort !== undefined) return withDnsPort(object as EndpointSlice, dnsPort);
    if (object.kind === 'APIService') return withCaBundle(object as APIService, caPem);
    if (object.kind !== 'Service') return object;

    const { metadata, spec } = object as Service;
    if (metadata.name === 'gateway' && hasNodeLoadBalancer === true)
      return { ...object, spec: { ...spec, type: 'LoadBalancer' } };
    if (metadata.name === 'kube-dns') return { ...object, spec: { ...spec, clusterIP: dnsAddress } };
    return object;
  });
}

/** Changes the ports on which cluster DNS is queried to `port`. The slices of other add-ons have no such ports. */
export function withDnsPort(slice: EndpointSlice, port: number): EndpointSlice {
  return { ...slice, ports: (slice.ports ?? []).map((entry) => (entry.name?.startsWith('dns') ? { ...entry, port } : entry)) };
}

/**
 * The annotation makes `kubectl apply` of upstream's APIService remove the CA bundle, which is
 * invalid beside its `insecureSkipTLSVerify`.
 */
function withCaBundle(object: APIService, caPem: string): APIService {
  const applied = { ...object, spec: { ...object.spec, caBundle: Buffer.from(caPem).toString('base64') } };
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(applied) };
  return { ...applied, metadata: { ...applied.metadata, annotations } };
}

/** Whether an add-on's Service has a selector, which means that the user's pods replace the built-in add-on. */
export function hasSelector(service: Service | undefined): boolean {
  return Object.keys(service?.spec.selector ?? {}).length > 0;
}

/**
 * Whether the object is a StorageClass or IngressClass. The administrator decides which of those exist, so a
 * built-in one is created only if there is no other.
 */
export function isClass({ kind }: KubernetesObject): boolean {
  return kind === 'StorageClass' || kind === 'IngressClass';
}

/** Returns the resource type of a built-in kind, in whichever version comes first. */
export function resourceTypeOf({ kind }: Pick<KubernetesObject, 'kind'>): ResourceType<KubernetesObject> {
  const type = Object.values(resourceTypes).find((candidate) => candidate.kind === kind);
  return defined(type, `${kind} is a built-in kind`) as ResourceType<KubernetesObject>;
}
