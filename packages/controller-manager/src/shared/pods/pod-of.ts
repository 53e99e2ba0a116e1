import type { GroupVersionKind, Persisted, Pod, PodTemplateSpec } from '@flotilla/api';
import { type Random, randomSuffix } from '@flotilla/base';
import { controllerReference } from '@flotilla/controller-kit';
import { namePrefix } from '../name-prefix.js';

/** What names of pods can be long before their random end: with it, they are still labels. */
const prefixMax = 58;

/** A pod's name, chosen here and not by the server, so that creating it can be repeated when the answer is lost. */
export interface PodName {
  readonly name: string;
  readonly generateName?: string;
}

/** `web-` and five random letters; a long owner's name is cut, what follows it never. */
export function randomPodName(owner: string, random: Random, infix = '-'): PodName {
  const generateName = `${namePrefix(owner, prefixMax - infix.length)}${infix}`;
  return { name: `${generateName}${randomSuffix(random, 5)}`, generateName };
}

/** The pod that a template describes, controlled by its owner. */
export function podOf(owner: Persisted, type: GroupVersionKind, template: PodTemplateSpec | undefined, name: PodName): Pod {
  const { namespace } = owner.metadata;
  const { metadata, spec } = template ?? {};
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...name,
      ...(namespace !== undefined && { namespace }),
      labels: metadata?.labels ?? {},
      ...(metadata?.annotations !== undefined && { annotations: metadata.annotations }),
      ...(metadata?.finalizers !== undefined && { finalizers: metadata.finalizers }),
      ownerReferences: [controllerReference(owner, type)],
    },
    spec: spec ?? { containers: [] },
  };
}
