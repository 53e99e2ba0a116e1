import { mirrorAnnotation, type Node, type Pod } from '@flotilla/api';
import { podUid } from '../pod-model/pod-state.js';

/** A static pod that runs here, or that is on its way out. */
export interface RunningPod {
  readonly pod: Pod;
  readonly ending: boolean;
}

/**
 * What is to become of the object by which the API shows a static pod. It stays until the pod has ended; deleting it ends nothing.
 * @param running undefined when there is no such pod any more
 * @param mirror the object with the pod's name, if there is one
 */
export function planMirror(running: RunningPod | undefined, mirror: Pod | undefined): 'create' | 'delete' | 'keep' {
  if (mirror === undefined) return running === undefined || running.ending ? 'keep' : 'create';
  const { deletionTimestamp } = mirror.metadata;
  return deletionTimestamp === undefined && running !== undefined && isMirrorOf(mirror, running.pod) ? 'keep' : 'delete';
}

function isMirrorOf({ metadata: { annotations } }: Pod, pod: Pod): boolean {
  return annotations?.[mirrorAnnotation] === podUid(pod);
}

/** The object as it is created: it belongs to the node, so that it goes with it. */
export function mirrorPod({ metadata, spec, apiVersion, kind }: Pod, node: Node): Pod {
  const { name = '', namespace = '', labels, annotations, uid = '' } = metadata;
  const owner = {
    apiVersion: 'v1',
    kind: 'Node',
    name: node.metadata.name ?? '',
    uid: node.metadata.uid ?? '',
    controller: true,
  };
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      namespace,
      ...(labels !== undefined && { labels }),
      annotations: { ...annotations, [mirrorAnnotation]: uid },
      ownerReferences: [owner],
    },
    spec,
  };
}

/** The static pod with what the API's object adds: its status, in which others have a say, and its version. */
export function withMirror(pod: Pod, mirror: Pod | undefined): Pod {
  if (mirror === undefined || !isMirrorOf(mirror, pod)) return { ...pod, metadata: { ...pod.metadata, resourceVersion: '' } };
  const { resourceVersion = '' } = mirror.metadata;
  return { ...pod, metadata: { ...pod.metadata, resourceVersion }, status: { ...pod.status, ...mirror.status } };
}
