import { createHash } from 'node:crypto';
import { applyDefaults, checkCreate, type Draft, decodeObject, jsonText, kinds, type Pod, prepareForCreate } from '@flotilla/api';
import { apiReferenceOf } from './api-references.js';
import { parsePodYaml } from './pod-yaml.js';

export interface ManifestOrigin {
  readonly file: string;
  readonly nodeName: string;
  /** RFC 3339 */
  readonly seenAt: string;
}

export interface Manifest {
  readonly pod: Pod;
  /** Of members that no pod has, and the like. */
  readonly warnings: readonly string[];
}

/**
 * The pod that a file describes, as its node runs it: complete, checked, and with a uid that is a hash of it, so that the same file means
 * the same pod after a restart of the kubelet, and another one once it says something else.
 * @param text YAML or JSON @throws Error saying what is wrong with it
 */
export function readManifest(text: string, { file, nodeName, seenAt }: ManifestOrigin): Manifest {
  const parsed = parsePodYaml(text);
  const { object, warnings: unknown, disabledFields = [] } = decodeObject(kinds.pods, parsed.value);
  const warnings = [...parsed.warnings, ...unknown, ...disabledFields];
  const pod = object as Draft<Pod>; // the definition says so
  const { metadata = {}, spec = {} } = pod;
  if ((metadata.name ?? '') === '') throw new Error('invalid pod: name is needed for the pod');
  const uid = createHash('sha256')
    .update(jsonText([nodeName, file, pod]))
    .digest('hex')
    .slice(0, 32);
  const annotations = {
    ...metadata.annotations,
    'kubernetes.io/config.hash': uid,
    'kubernetes.io/config.seen': seenAt,
    'kubernetes.io/config.source': 'file',
  };
  const name = `${metadata.name}-${nodeName}`;
  pod.metadata = { ...metadata, uid, name, namespace: metadata.namespace ?? 'default', annotations };
  // Whatever is wrong with the node: the pod is there for no other.
  const tolerations = [...(spec.tolerations ?? []), { operator: 'Exists', effect: 'NoExecute' }];
  pod.spec = { ...spec, nodeName, tolerations };
  applyDefaults(kinds.pods, pod);
  prepareForCreate(kinds.pods, pod);
  checkCreate(kinds.pods, pod);
  const reference = apiReferenceOf(pod as Pod); // it is complete by now
  if (reference !== undefined) throw new Error(`static pods may not reference ${reference}`);
  return { pod: pod as Pod, warnings };
}
