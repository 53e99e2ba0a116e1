import { type Container, type Pod, quantityMilliValue, type ResourceFieldSelector } from '@flotilla/api';
import { familyOf, ofFamily } from '@flotilla/base';

/** IP addresses that are not yet in the pod's status when its containers are created. */
export interface Addresses {
  readonly podIp: string;
  readonly hostIp: string;
  /** This and `hostIps` have one address per IP family. Default: only the primary one. */
  readonly podIps?: readonly string[];
  readonly hostIps?: readonly string[];
}

/** A pod has at most one address per family, and that of the node's primary family comes first. */
export function podAddresses(
  { spec, status }: Pod,
  sandbox: { readonly ip: string; readonly ips: readonly string[] } | undefined,
  hostIps: readonly string[],
): Required<Addresses> {
  const [hostIp = ''] = hostIps;
  const current = sandbox?.ip ? [sandbox.ip, ...sandbox.ips] : [];
  // Fall back to the last known addresses, because containerd reports none for a stopped sandbox.
  const previous = current.length > 0 ? [] : [status?.podIP ?? [], ...(status?.podIPs ?? []).map(({ ip }) => ip)].flat();
  const all = [...current, ...(spec.hostNetwork === true ? hostIps : previous)];
  const podIps = [...new Set([hostIp, ...all].map(familyOf))].flatMap((family) => ofFamily(all, family) ?? []);
  return { podIp: podIps[0] ?? '', podIps, hostIp, hostIps };
}

/**
 * Resolves a `fieldRef`.
 * @returns undefined if the downward API does not support the path
 */
export function podField(pod: Pod, fieldPath: string, addresses: Addresses): string | undefined {
  const { metadata, spec } = pod;
  const keyed = /^metadata\.(labels|annotations)\['([^']+)'\]$/.exec(fieldPath);
  if (keyed !== null) return ownProperty(metadata[keyed[1] === 'labels' ? 'labels' : 'annotations'], keyed[2] ?? '') ?? '';

  switch (fieldPath) {
    case 'metadata.name':
      return metadata.name ?? '';
    case 'metadata.namespace':
      return metadata.namespace ?? '';
    case 'metadata.uid':
      return metadata.uid ?? '';
    case 'metadata.labels':
      return formatMap(metadata.labels);
    case 'metadata.annotations':
      return formatMap(metadata.annotations);
    case 'spec.nodeName':
      return spec.nodeName ?? '';
    case 'spec.serviceAccountName':
      return spec.serviceAccountName ?? '';
    case 'status.hostIP':
      return addresses.hostIp;
    case 'status.hostIPs':
      return addresses.hostIps?.join() ?? addresses.hostIp;
    case 'status.podIP':
      return addresses.podIp;
    case 'status.podIPs':
      return addresses.podIps?.join() ?? addresses.podIp;
    default:
      return undefined;
  }
}

/**
 * Resolves a `resourceFieldRef`, in units of its divisor, rounded up. An unset or zero limit falls back to
 * the pod-level limit, then to the node's allocatable amount.
 * @returns undefined for an unknown resource or container
 */
export function containerResource(
  pod: Pod,
  ref: ResourceFieldSelector,
  ownName: string,
  nodeAllocatable: Readonly<Record<string, string>>,
): string | undefined {
  const match = /^(limits|requests)\.(.+)$/.exec(ref.resource);
  const containers: readonly Container[] = [
    ...pod.spec.containers,
    ...(pod.spec.initContainers ?? []),
    ...(pod.spec.ephemeralContainers ?? []),
  ];
  const container = containers.find(({ name }) => name === (ref.containerName || ownName));
  if (match === null || container === undefined) return undefined;
  const [, kind, resource = ''] = match;
  const amounts =
    kind === 'limits'
      ? [container.resources?.limits, pod.spec.resources?.limits, nodeAllocatable]
      : [container.resources?.requests];
  const amount = amounts.map((all) => all?.[resource] ?? '0').find((one) => quantityMilliValue(one) !== 0) ?? '0';
  // Compute in milli-units, the smallest divisor. The API's default divisor '0' means 1.
  return String(Math.ceil(quantityMilliValue(amount) / (quantityMilliValue(ref.divisor ?? '1') || 1_000)));
}

/** The downward API's format for labels and annotations: sorted `key="value"` lines. */
function formatMap(map: Readonly<Record<string, string>> = {}): string {
  return Object.keys(map)
    .sort()
    .map((key) => `${key}=${JSON.stringify(map[key])}`)
    .join('\n');
}

/** Looks up a user-supplied key, ignoring inherited properties such as `constructor`. */
export function ownProperty(map: Readonly<Record<string, string>> | undefined, key: string): string | undefined {
  return map !== undefined && Object.hasOwn(map, key) ? map[key] : undefined;
}
