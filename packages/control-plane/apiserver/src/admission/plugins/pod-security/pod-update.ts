import type { Container, Draft, KubernetesObject, Pod } from '@flotilla/api';

/** Whether a pod update changes an image or a container list, and so needs a new check. */
export function isSignificantUpdate(object: Draft<KubernetesObject>, before: KubernetesObject): boolean {
  const pod = object as Draft<Pod>;
  const old = before as Pod; // The cast is safe, because callers pass only pods.
  const changed = (container: Draft<Container>, previous: { readonly image?: string | undefined } | undefined) =>
    previous === undefined || container.image !== previous.image;
  for (const name of ['containers', 'initContainers'] as const) {
    const list = pod.spec?.[name] ?? [];
    const previous = old.spec[name] ?? [];
    if (list.length !== previous.length || list.some((container, index) => changed(container, previous[index]))) return true;
  }
  const ephemeral = new Map((old.spec.ephemeralContainers ?? []).map((container) => [container.name, container]));
  return (pod.spec?.ephemeralContainers ?? []).some((container) => changed(container, ephemeral.get(container.name ?? '')));
}
