import { composeLimitsOf, composeNames, hasFileArchive, type Pod, quantityText, quantityValue } from '@flotilla/api';
import { mebibytesQuantity } from '@flotilla/base';
import { absoluteAmount, type StarvedResource, signals, type Threshold } from '../configuration/eviction-thresholds.ts';
import { podRequests } from '../pod-model/resources.ts';
import type { Observation } from './pressure.ts';

/** A pod's resource usage, in total and per container where known. */
export interface PodUsage {
  readonly total: Readonly<Record<StarvedResource, number>>;
  readonly containers: readonly { readonly name: string; readonly use: Readonly<Partial<Record<StarvedResource, number>>> }[];
  /** How far its memory is above what it usually has. */
  readonly grownBytes?: number;
}

/**
 * Ranks pods for eviction: by whether usage exceeds requests, then by lowest priority, then by
 * highest usage above requests. A pod without statistics counts as having unlimited usage.
 * For memory, `memoryPlaceOf` comes before the usage.
 */
export function rankForEviction(pods: readonly Pod[], resource: StarvedResource, uses: ReadonlyMap<string, PodUsage>): Pod[] {
  const places = pods.map((pod) => {
    const use = uses.get(pod.metadata.uid ?? '');
    const excess = (use?.total[resource] ?? Number.POSITIVE_INFINITY) - requestOf(pod, resource);
    // PIDs have no requests, so only priority and usage count.
    const exceeds = resource !== 'pids' && excess > 0 ? 0 : 1;
    return { pod, place: [exceeds, pod.spec.priority ?? 0, ...(resource === 'memory' ? memoryPlaceOf(pod, use) : []), -excess] };
  });
  return places.sort((a, b) => comparePlaces(a.place, b.place)).map(({ pod }) => pod);
}

/** The pod that has grown most goes first. Of the others, those that write to a claim go last, and `oom_score_adj` orders the rest. */
function memoryPlaceOf({ metadata, spec }: Pod, use: PodUsage | undefined): readonly number[] {
  const mounts = [...(spec.initContainers ?? []), ...spec.containers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  const writesClaim = (spec.volumes ?? []).some(
    ({ name, persistentVolumeClaim: claim }) =>
      claim !== undefined &&
      claim.readOnly !== true &&
      // Most mounted files are only read, although each has a claim.
      !hasFileArchive({ metadata }, name) &&
      !mounts.filter((mount) => mount.name === name).every(({ readOnly }) => readOnly),
  );
  return [-(use?.grownBytes ?? 0), Number(writesClaim), -(composeLimitsOf(metadata.annotations).oomScoreAdj ?? 0)];
}

function comparePlaces(a: readonly number[], b: readonly number[]): number {
  const index = a.findIndex((value, i) => value !== b[i]);
  return (a[index] ?? 0) - (b[index] ?? 0);
}

/** The evicted pod's status message and the annotations of its event, in Kubernetes' format. */
export function describeEviction(pod: Pod, threshold: Threshold, seen: Observation, use: PodUsage | undefined) {
  const { resource } = signals[threshold.signal];
  const text = (value: number) => quantityText({ nano: BigInt(Math.round(value)) * 1_000_000_000n, format: formatOf(resource) });
  const least = absoluteAmount(threshold.least, seen.capacity);
  const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap(({ name, resources }) => {
    const used = use?.containers.find((one) => one.name === name)?.use[resource];
    const request = resources?.requests?.[resource] ?? '0';
    if (used === undefined || used <= quantityValue(request)) return [];
    return [{ name, usage: text(used), request }];
  });
  const request = pod.spec.resources?.requests?.[resource];
  const whole =
    use && request !== undefined ? { name: pod.metadata.name ?? '', usage: text(use.total[resource]), request } : undefined;
  const sentence = (kind: string, one: (typeof containers)[number]) =>
    `${kind} ${one.name} was using ${one.usage}, request is ${one.request}, has larger consumption of ${resource}. `;
  const growth = use?.grownBytes ? `It was ${mebibytesQuantity(use.grownBytes, Math.round)} above its usual memory. ` : '';
  return {
    message: [
      `The node was low on resource: ${resource}. Threshold quantity: ${text(least)}, available: ${text(seen.available)}. `,
      whole && sentence('Pod', whole),
      ...containers.map((one) => sentence('Container', one)),
      growth,
    ].join(''),
    annotations: {
      starved_resource: resource,
      offending_containers: containers.map(({ name }) => name).join(),
      offending_containers_usage: containers.map(({ usage }) => usage).join(),
      ...(whole && { offending_pod: whole.name, offending_pod_usage: whole.usage }),
      ...(growth !== '' && { grown_workload: workloadOf(pod) }),
    },
  };
}

/** Names what the owner knows, and what outlives the pod. */
function workloadOf({ metadata: { name, labels = {}, ownerReferences = [] } }: Pod): string {
  const service = labels[composeNames.serviceLabel];
  if (service !== undefined) return `Service ${service}`;
  const owner = ownerReferences.find(({ controller }) => controller);
  if (owner === undefined) return `Pod ${name}`;
  const suffix = `-${labels['pod-template-hash']}`;
  return owner.name.endsWith(suffix) ? `Deployment ${owner.name.slice(0, -suffix.length)}` : `${owner.kind} ${owner.name}`;
}

function formatOf(resource: StarvedResource) {
  return resource === 'memory' || resource === 'ephemeral-storage' ? 'BinarySI' : 'DecimalSI';
}

function requestOf({ spec }: Pod, resource: StarvedResource): number {
  const amount = podRequests(spec)[resource];
  return amount === undefined ? 0 : quantityValue(amount);
}
