import { type Container, type Draft, type Pod, type PodSpec, podAmounts, quantityValue } from '@flotilla/api';

/** A pod's ephemeral storage usage, in bytes. */
export interface StorageUsage {
  /** The bytes used by each emptyDir volume, keyed by volume name. */
  readonly volumes: ReadonlyMap<string, number>;
  /** By container: its writable layer plus its logs. */
  readonly containers: ReadonlyMap<string, number>;
}

export const storageSignals = ['emptydirfs.limit', 'ephemeralpodfs.limit', 'ephemeralcontainerfs.limit'] as const;

export interface ExceededLimit {
  /** The label in `kubelet_evictions`. */
  readonly signal: (typeof storageSignals)[number];
  /** Kubernetes' eviction message. */
  readonly message: string;
}

const resource = 'ephemeral-storage';

/** Whether the pod has an ephemeral storage limit. Most have none, and need no measuring. */
export function hasStorageLimit({ spec }: Pod): boolean {
  return limitedVolumes(spec).length > 0 || spec.containers.some((one) => limitOf(one) !== undefined);
}

/** @returns the first storage limit that the pod exceeds */
export function exceededStorageLimit({ spec }: Pod, { volumes, containers }: StorageUsage): ExceededLimit | undefined {
  for (const { name, limit } of limitedVolumes(spec))
    if ((volumes.get(name) ?? 0) > quantityValue(limit))
      return { signal: 'emptydirfs.limit', message: `Usage of EmptyDir volume "${name}" exceeds the limit "${limit}". ` };
  // The cast is safe: podAmounts does not modify the spec.
  const ofPod = podAmounts(spec as Draft<PodSpec>, 'limits')[resource];
  const total = [...volumes.values(), ...containers.values()].reduce((sum, bytes) => sum + bytes, 0);
  const everyoneHasOne = spec.containers.every((one) => limitOf(one) !== undefined);
  if (ofPod !== undefined && everyoneHasOne && total > quantityValue(ofPod))
    return {
      signal: 'ephemeralpodfs.limit',
      message: `Pod ephemeral local storage usage exceeds the total limit of containers ${ofPod}. `,
    };
  for (const container of spec.containers) {
    const { name } = container;
    const limit = limitOf(container);
    if (limit !== undefined && (containers.get(name) ?? 0) > quantityValue(limit))
      return {
        signal: 'ephemeralcontainerfs.limit',
        message: `Container ${name} exceeded its local ephemeral storage limit "${limit}". `,
      };
  }
  return undefined;
}

/** A limit of zero means no limit. */
function limitOf({ resources }: Container): string | undefined {
  const limit = resources?.limits?.[resource];
  return limit === undefined || quantityValue(limit) === 0 ? undefined : limit;
}

/** Disk-backed emptyDir volumes with a `sizeLimit`. A tmpfs enforces its own limit. */
function limitedVolumes({ volumes = [] }: PodSpec): readonly { readonly name: string; readonly limit: string }[] {
  return volumes.flatMap(({ name, emptyDir }) =>
    emptyDir?.sizeLimit === undefined || emptyDir.medium || quantityValue(emptyDir.sizeLimit) === 0
      ? []
      : [{ name, limit: emptyDir.sizeLimit }],
  );
}
