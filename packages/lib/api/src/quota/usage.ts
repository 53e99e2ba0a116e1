import type { Container, PersistentVolumeClaim, Pod, PodSpec, ResourceClaim, Service } from '../generated/types.js';
import { storageClassOf } from '../kinds/storage/class-name.js';
import type { Draft, GroupResource, KubernetesObject } from '../objects.js';
import { type Amounts, addAmounts, isPodLevelResource, largerAmounts, podAmounts } from '../pods/pod-amounts.js';
import { draNames } from '../pods/resource-claims.js';
import { isExtended, isHugePages } from '../validation/resource-names.js';
import { compareQuantities, parseQuantity, quantityText } from '../values/quantity.js';
import { durationMs, parseTime } from '../values/time.js';
import { type ClaimContext, deviceUsage } from './device-usage.js';
import { countName, isResourceClaims, storageClassSuffix } from './tracked.js';

type Usage = Readonly<Record<string, string>>;

/** Returns an object's quota usage, by quota resource name. */
export function quotaUsageOf(
  resource: GroupResource,
  object: Draft<KubernetesObject>,
  nowMs: number,
  claims?: ClaimContext,
): Usage {
  const count = { [countName(resource)]: '1' };
  // The casts are safe, because `resource` identifies the object's kind.
  if (isResourceClaims(resource))
    return { ...count, ...deviceUsage(object as unknown as ResourceClaim, claims, (pod) => podUsage(pod as Draft<Pod>, nowMs)) };
  if (resource.group !== '') return count;
  if (resource.resource === 'pods') return { ...count, ...podUsage(object as Draft<Pod>, nowMs) };
  if (resource.resource === 'services') return { ...count, ...serviceUsage(object as Draft<Service>) };
  if (resource.resource === 'persistentvolumeclaims') return { ...count, ...claimUsage(object as Draft<PersistentVolumeClaim>) };
  return { ...count, [resource.resource]: '1' };
}

/**
 * A terminal pod, or one whose deletion grace period has passed, counts only toward `count/pods`.
 */
function podUsage(pod: Draft<Pod>, nowMs: number): Usage {
  if (!isCharged(pod, nowMs)) return {};
  const spec = effectiveSpec(pod);
  const overhead = (spec.overhead ?? {}) as Amounts; // safe cast: decoding validated the quantities
  const limits = podAmounts(spec, 'limits');
  const limited = Object.entries(overhead).filter(([name]) => compareQuantities(limits[name] ?? '0', 0) !== 0);
  return {
    pods: '1',
    ...computeUsage(addAmounts(podAmounts(spec, 'requests'), overhead), addAmounts(limits, Object.fromEntries(limited))),
  };
}

/**
 * During a resize, a container is charged the larger of what it requests and what it still holds.
 * An infeasible resize will never be applied, so it is not charged.
 */
function effectiveSpec({ spec = {}, status = {} }: Draft<Pod>): Draft<PodSpec> {
  const statuses = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  const isInfeasible = status.conditions?.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible');
  const largest = (...lists: readonly (object | undefined)[]) =>
    // safe cast: decoding validated them as quantities
    lists.reduce<Amounts>((result, list) => largerAmounts(result, (list ?? {}) as Amounts), {});
  const effective = (container: Draft<Container>): Draft<Container> => {
    const { resources: held, allocatedResources } = statuses.find(({ name }) => name === container.name) ?? {};
    if (held === undefined) return container;
    const wanted = isInfeasible === true ? undefined : container.resources;
    const requests = largest(wanted?.requests, held.requests, allocatedResources);
    return { ...container, resources: { requests, limits: largest(wanted?.limits, held.limits) } };
  };
  return {
    ...spec,
    containers: (spec.containers ?? []).map(effective),
    initContainers: (spec.initContainers ?? []).map((container) =>
      container.restartPolicy === 'Always' ? effective(container) : container,
    ),
  };
}

function isCharged({ metadata, status }: Draft<Pod>, nowMs: number): boolean {
  if (status?.phase === 'Failed' || status?.phase === 'Succeeded') return false;
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata ?? {};
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return true;
  return nowMs <= (parseTime(deletionTimestamp) ?? nowMs) + durationMs(deletionGracePeriodSeconds);
}

/** Maps requests and limits to quota resource names. */
function computeUsage(requests: Amounts, limits: Amounts): Usage {
  const usage: Record<string, string> = {};
  for (const name of ['cpu', 'memory', 'ephemeral-storage']) {
    const request = requests[name];
    const limit = limits[name];
    if (request !== undefined) Object.assign(usage, { [name]: request, [`requests.${name}`]: request });
    if (limit !== undefined) usage[`limits.${name}`] = limit;
  }
  for (const [name, request] of Object.entries(requests)) {
    if (isHugePages(name)) usage[name] = request;
    if (isHugePages(name) || isExtended(name) || name.startsWith(draNames.classResourcePrefix))
      usage[`requests.${name}`] = request;
  }
  return usage;
}

/** Requests and limits that every container must specify if a quota tracks them. */
const required: ReadonlySet<string> = new Set([
  'cpu',
  'memory',
  'requests.cpu',
  'requests.memory',
  'limits.cpu',
  'limits.memory',
]);

/**
 * Reports the containers that omit a request or limit that a quota tracks.
 * @param names the quota's resource names
 * @returns a message such as `must specify limits.cpu for: a,b; memory for: a`, or empty if none is
 *   missing
 */
export function unspecifiedOf(names: readonly string[], { spec = {} }: Draft<Pod>): string {
  const { requests = {}, limits = {} } = spec.resources ?? {};
  // With pod-level resources, containers need not specify their own.
  if ([requests, limits].some((amounts) => Object.keys(amounts).some(isPodLevelResource))) return '';
  const containers = [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  const parts = names
    .filter((name) => required.has(name))
    .sort()
    .flatMap((name) => {
      const without = containers.filter(({ resources }) => {
        // The casts are safe, because decoding validated the quantities.
        const usage = computeUsage((resources?.requests ?? {}) as Amounts, (resources?.limits ?? {}) as Amounts);
        return !Object.hasOwn(usage, name);
      });
      const lacking = [...new Set(without.map((container) => container.name ?? ''))].sort();
      return lacking.length === 0 ? [] : [`${name} for: ${lacking.join(',')}`];
    });
  return parts.length === 0 ? '' : `must specify ${parts.join('; ')}`;
}

function serviceUsage({ spec = {} }: Draft<Service>): Usage {
  const ports = spec.ports ?? [];
  const explicit = ports.filter(({ nodePort = 0 }) => nodePort !== 0);
  const services = { services: '1' };
  if (spec.type === 'NodePort') return { ...services, 'services.nodeports': String(ports.length) };
  if (spec.type !== 'LoadBalancer') return services;
  const allocated = spec.allocateLoadBalancerNodePorts === false ? explicit : ports;
  return { ...services, 'services.nodeports': String(allocated.length), 'services.loadbalancers': '1' };
}

function claimUsage(claim: Draft<PersistentVolumeClaim>): Usage {
  const { spec, status } = claim;
  const className = storageClassOf(claim);
  const requested = spec?.resources?.requests?.['storage'];
  const allocated = status?.allocatedResources?.['storage'];
  // A PVC whose request is lowered after a failed expansion is still charged its allocated size.
  const larger = requested !== undefined && allocated !== undefined && compareQuantities(allocated, requested) > 0;
  const storage = larger ? allocated : requested;
  const usage = { persistentvolumeclaims: '1', ...(storage === undefined ? {} : { 'requests.storage': wholeBytes(storage) }) };
  if (className === '') return usage;
  const ofClass = Object.entries(usage).map(([name, amount]) => [`${className}${storageClassSuffix}${name}`, amount]);
  return { ...usage, ...Object.fromEntries(ofClass) };
}

/** Rounds a quantity up to whole bytes. `1.1Gi`, for example, has a fractional byte. */
function wholeBytes(text: string): string {
  const { nano, format } = parseQuantity(text);
  const fraction = nano % 1_000_000_000n;
  return fraction <= 0n ? text : quantityText({ nano: nano - fraction + 1_000_000_000n, format });
}
