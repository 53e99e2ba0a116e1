import { type Persisted, type Pod, resourceTypes, rootCaConfigMapName } from '@flotilla/api';
import { type Finding, finding, refInSameNamespace } from '../finding.ts';
import { didYouMean, flag, kubectl } from '../text.ts';
import { namesOf, type PodLike, type View } from '../view.ts';
import type { Cause } from './subject.ts';

interface Reference {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  readonly use: string;
  readonly key?: string;
  readonly isOptional: boolean;
}

const rootCaAdvice = {
  fix: 'The controller manager publishes this ConfigMap in every namespace. Check that it runs. If it does, read its log: a quota or an admission webhook may refuse the ConfigMap.',
  command: 'flotilla status',
};

/** Required Secrets and ConfigMaps that do not exist. */
export function missingReferences(view: View, pod: Persisted<Pod>): readonly Finding[] {
  const { namespace } = pod.metadata;
  return referencesOf(pod).flatMap(({ kind, name, use, key = 'KEY', isOptional }) => {
    if (isOptional) return [];
    const isSecret = kind === 'Secret';
    if (referencedObject(view, pod, kind, name) !== null) return [];

    const isRootCa = !isSecret && name === rootCaConfigMapName;
    const names = isSecret ? namesOf(view, resourceTypes.secrets, namespace) : namesOf(view, resourceTypes.configMaps, namespace);
    const creationAdvice = {
      fix: `Create the ${kind}, or correct its name in the pod spec.`,
      command: kubectl(
        namespace,
        'create',
        ...(isSecret ? ['secret', 'generic'] : ['configmap']),
        name,
        flag('--from-literal', `${key}=VALUE`),
      ),
    };
    return finding(pod, {
      reason: `Missing${kind}`,
      cause: `${kind} "${name}" does not exist in namespace ${namespace}${isRootCa ? '' : didYouMean(name, names)}`,
      evidence: [`Pod ${pod.metadata.name} needs it for ${use}.`],
      ...(isRootCa ? rootCaAdvice : creationAdvice),
      root: refInSameNamespace(pod, kind, name),
    });
  });
}

/** The ConfigMaps and Secrets of a pod that exist, as far as the user may see. */
export function referencedObjects(view: View, pod: Persisted<Pod>): readonly Persisted[] {
  return referencesOf(pod).flatMap(({ kind, name }) => referencedObject(view, pod, kind, name) ?? []);
}

function referencedObject(view: View, { metadata }: Pod, kind: string, name: string): Persisted | null | undefined {
  return kind === 'Secret'
    ? view.get(resourceTypes.secrets, metadata.namespace, name)
    : view.get(resourceTypes.configMaps, metadata.namespace, name);
}

/**
 * Explains a kubelet's message that a Secret or ConfigMap is not found, where `missingReferences` has not: it has been created
 * since, or the user may not list its kind.
 */
export function reportedAsMissing(view: View, pod: Persisted<Pod>, message: string): Cause | undefined {
  const [, word, name = ''] = /\b(secret|configmap) "([^"]+)" not found/.exec(message) ?? [];
  if (word === undefined) return undefined;

  const kind = word === 'secret' ? 'Secret' : 'ConfigMap';
  const root = refInSameNamespace(pod, kind, name);
  if (!referencedObject(view, pod, kind, name))
    return {
      reason: `Missing${kind}`,
      cause: `${kind} "${name}" does not exist in namespace ${pod.metadata.namespace}`,
      evidence: [`The kubelet did not find it when it last tried to start pod ${pod.metadata.name}.`],
      fix: `Create the ${kind}, or correct its name in the pod spec.`,
      root,
    };
  return {
    reason: 'RetryPending',
    isNormal: true,
    cause: `${kind} "${name}" exists now, but the kubelet has not tried to start pod ${pod.metadata.name} again yet`,
    fix: 'Wait: the kubelet retries by itself.',
    root,
  };
}

/** The Secrets that a pod's containers read. */
export function secretNamesOf(pod: PodLike): readonly string[] {
  return [...new Set(referencesOf(pod).flatMap(({ kind, name }) => (kind === 'Secret' ? name : [])))];
}

function referencesOf({ spec }: PodLike): readonly Reference[] {
  type Source = { readonly name?: string | undefined; readonly optional?: boolean; readonly key?: string } | undefined;
  const one = (kind: Reference['kind'], source: Source, use: string): Reference[] =>
    !source?.name
      ? []
      : [
          {
            kind,
            name: source.name,
            use,
            isOptional: source.optional === true,
            ...(source.key !== undefined && { key: source.key }),
          },
        ];
  const both = (secret: Source, configMap: Source, use: string) => [
    ...one('Secret', secret, use),
    ...one('ConfigMap', configMap, use),
  ];
  return [
    ...[...(spec.initContainers ?? []), ...spec.containers].flatMap(({ name, envFrom = [], env = [] }) => [
      ...envFrom.flatMap(({ secretRef, configMapRef }) => both(secretRef, configMapRef, `envFrom of container ${name}`)),
      ...env.flatMap((variable) =>
        both(
          variable.valueFrom?.secretKeyRef,
          variable.valueFrom?.configMapKeyRef,
          `variable ${variable.name} of container ${name}`,
        ),
      ),
    ]),
    ...(spec.volumes ?? []).flatMap(({ name, secret, configMap, projected }) => [
      ...both(secret && { ...secret, name: secret.secretName }, configMap, `volume ${name}`),
      ...(projected?.sources ?? []).flatMap((source) => both(source.secret, source.configMap, `volume ${name}`)),
    ]),
  ];
}
