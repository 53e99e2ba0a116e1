import { resolve } from 'node:path';
import {
  type Container,
  composeFileNames,
  composeNames,
  isComposePod,
  type Pod,
  parseComposeFiles,
  parseComposeLimits,
  parseComposePod,
} from '@flotilla/api';
import type { ComposeSettings, EnvEntry, HiddenArguments } from '@flotilla/runtimes';
import type { NodeFeatures } from './unsupported-fields.ts';

/**
 * What the pod's Compose annotations ask of the runtime for one container. Init and ephemeral containers have other images,
 * so they ask nothing for them.
 * @throws Error if the annotation is malformed, or this node cannot apply it
 */
export function composeSettings(pod: Pod, container: Container, features: NodeFeatures): ComposeSettings | undefined {
  const compose = parseComposePod(pod.metadata.annotations);
  const limits = parseComposeLimits(pod.metadata.annotations);
  const files = parseComposeFiles(pod.metadata.annotations);
  if (compose === undefined && (limits ?? files) !== undefined) {
    const key = limits === undefined ? composeFileNames.podAnnotation : composeNames.limitsAnnotation;
    throw new Error(`the annotation ${key} is invalid: it needs ${composeNames.podAnnotation} too`);
  }
  if (compose === undefined) return undefined;
  if (!features.compose)
    throw new Error(
      `cannot apply the annotation ${composeNames.podAnnotation}: it needs the built-in runtime; run the pod on a node with the label ${composeNames.nodeLabel}`,
    );

  const fill = (compose.fill ?? []).map((path) => resolve(path));
  for (const path of fill) checkFill(pod, path);
  return pod.spec.containers.some(({ name }) => name === container.name)
    ? { ...compose, ...limits, fill, ...(pod.spec.restartPolicy !== 'Never' && { keepsFiles: true }) }
    : undefined;
}

/** A fill writes even through a read-only mount, so it must not reach a host's directory or a share that the pod only names. */
function checkFill({ spec }: Pod, path: string): void {
  const mounts = spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  const names = mounts.filter(({ mountPath }) => resolve('/', mountPath) === path).map(({ name }) => name);
  const volumes = (spec.volumes ?? []).filter(({ name }) => names.includes(name));
  const isFillable = volumes.every(
    (volume) => (volume.persistentVolumeClaim ?? volume.ephemeral ?? volume.emptyDir) !== undefined,
  );
  if (volumes.length > 0 && isFillable) return;
  throw new Error(
    `the annotation ${composeNames.podAnnotation} is invalid: "fill" has ${JSON.stringify(path)}, which must be the mount path of a claim or an emptyDir`,
  );
}

/** Separates a Compose pod's confidential arguments from the variables that its container gets. */
export function splitArguments(
  pod: Pod,
  all: readonly EnvEntry[],
): { readonly envs: readonly EnvEntry[]; readonly hiddenArguments?: HiddenArguments } {
  if (!isComposePod(pod)) return { envs: all };
  const isHidden = ({ name }: EnvEntry) => name.startsWith(composeNames.argumentPrefix);
  return {
    envs: all.filter((entry) => !isHidden(entry)),
    hiddenArguments: Object.fromEntries(all.filter(isHidden).map(({ name, value }) => [name, value])),
  };
}
