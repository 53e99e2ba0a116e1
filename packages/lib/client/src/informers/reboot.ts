import { readFileSync } from 'node:fs';
import type { EndpointSlice, KubernetesObject, Pod, ResourceNames } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';

/** Identifies this boot of the host. A container shares the kernel's boot ID, so the start time of PID 1 counts too. */
export function currentBoot(): string {
  const read = (path: string) => {
    try {
      return readFileSync(path, 'utf8').trim();
    } catch (error) {
      return ignoreCodes('ENOENT', 'EACCES', 'EPERM')(error) ?? '';
    }
  };
  return `${read('/proc/sys/kernel/random/boot_id')}/${read('/proc/1/stat').split(') ').at(-1)?.split(' ')[19]}`;
}

/** Removes a node's pods from a list of pods, or their endpoints from a list of EndpointSlices. */
export function withoutPodsOf<T extends KubernetesObject>(
  node: string,
  { plural }: ResourceNames,
  items: readonly T[],
): readonly T[] {
  // The casts are safe, because the resource determines the type.
  if (plural === 'pods' || plural === 'networkpods') return items.filter((pod) => (pod as Partial<Pod>).spec?.nodeName !== node);
  if (plural !== 'endpointslices') return items;
  return items.map((slice) => {
    const endpoints = (slice as Partial<EndpointSlice>).endpoints ?? [];
    return { ...slice, endpoints: endpoints.filter(({ nodeName, targetRef }) => nodeName !== node || targetRef?.kind !== 'Pod') };
  });
}
