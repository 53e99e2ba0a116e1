import type { Draft, KubernetesObject, Pod } from '@flotilla/api';

/**
 * Whether an update makes a pod run something that it did not run before. Only such an update is checked, so that a
 * pod which predates a stricter level can still be labeled, or lose its finalizers.
 */
export function runsSomethingNew(pod: Draft<KubernetesObject>, stored: KubernetesObject): boolean {
  const before = new Set(imageKeysOf(stored));
  return imageKeysOf(pod).some((key) => !before.has(key));
}

/** Returns one key for the images of all regular containers, and one for each ephemeral container. */
function imageKeysOf(pod: object): readonly string[] {
  // The cast is safe, because callers pass only pods.
  const { initContainers = [], containers = [], ephemeralContainers = [] } = (pod as Draft<Pod>).spec ?? {};
  const regular = [initContainers, containers].map((list) => list.map(({ image }) => image));
  const ephemeral = ephemeralContainers.map(({ name, image }) => ({ name, image }));
  return [regular, ...ephemeral].map((images) => JSON.stringify(images));
}
