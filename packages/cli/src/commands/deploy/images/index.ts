import { rmSync } from 'node:fs';
import type { KubernetesObject } from '@flotilla/api';
import { unlessAborted } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { parseReference } from '@flotilla/images';
import { withProgress } from '@flotilla/process';
import { createArchiveDirectory } from '../../image/send-archive.js';
import { type Choice, type ChoiceContext, chooseImage } from './choose-image.js';
import { clusterImages } from './cluster-images.js';
import { findLocalImages } from './engines.js';
import { exportImage } from './export-image.js';
import { imageReferences, type Pin, pinImages } from './workloads.js';

export interface ImagePlan {
  /** Returns a workload with its loaded images named by digest, and any other object as it is. */
  pin<T extends KubernetesObject>(object: T): T;
  /** One line for each image that needs attention. */
  readonly lines: readonly string[];
  /** What could not be checked, each as "whether ...". */
  readonly unchecked: readonly string[];
  /** Sends the new builds to the nodes. Nothing else changes the cluster. */
  load(signal?: AbortSignal): Promise<void>;
  /** Deletes the exported images. */
  dispose(): void;
}

/**
 * Decides where each image of a release comes from. It exports a new build to a temporary directory, to learn its digest.
 * @param objects with their namespaces
 * @throws ConfigError if an image cannot be released
 */
export async function planImages(
  client: ApiClient,
  objects: readonly KubernetesObject[],
  signal?: AbortSignal,
): Promise<ImagePlan> {
  const folders: string[] = [];
  const dispose = () => {
    process.off('exit', dispose);
    for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
  };
  const exportToFolder: ChoiceContext['export'] = (reference, image) => {
    const folder = createArchiveDirectory();
    folders.push(folder);
    return withProgress(() => `Exporting ${reference} from ${image.engine}`, exportImage(image, folder, signal));
  };

  process.once('exit', dispose);
  try {
    return { ...(await chooseImages(client, objects, exportToFolder, signal)), dispose };
  } catch (error) {
    dispose();
    throw error;
  }
}

async function chooseImages(
  client: ApiClient,
  objects: readonly KubernetesObject[],
  exportToFolder: ChoiceContext['export'],
  signal: AbortSignal | undefined,
): Promise<Omit<ImagePlan, 'dispose'>> {
  const choices = new Map<string, Choice>();
  const references = [...new Set(objects.flatMap(imageReferences))].filter(isTag);
  if (references.length === 0) return planOf(choices, []);

  const search = findLocalImages(references, { signal });
  const cluster = clusterImages(client, signal);
  const [catalog, local] = await withProgress(() => 'Looking up the images', Promise.all([cluster.catalog(), search]));

  const context = { cluster, catalog, local, nowMs: client.clock.wallMs(), export: exportToFolder };
  for (const reference of references) {
    const workloads = objects.filter((object) => imageReferences(object).includes(reference));
    choices.set(reference, await chooseImage(reference, workloads, context));
  }
  return planOf(choices, local.failures);
}

function planOf(choices: ReadonlyMap<string, Choice>, engineFailures: readonly string[]): Omit<ImagePlan, 'dispose'> {
  const pins = new Map<string, Pin>();
  const lines: string[] = [];
  for (const [reference, { pin, summary }] of choices) {
    if (pin !== undefined) pins.set(reference, pin);
    if (summary !== undefined) lines.push(`${reference}: ${summary}`);
  }

  const unchecked = [...choices.values()].flatMap((choice) => choice.unchecked ?? []);
  const unbuilt = [...choices.keys()].filter((reference) => choices.get(reference)?.lacksBuild);
  if (unbuilt.length > 0 && engineFailures.length > 0)
    unchecked.push(`whether this machine has a build of ${unbuilt.join(' or ')} (${engineFailures.join('; ')})`);

  return {
    pin: (object) => pinImages(object, pins),
    lines,
    unchecked,
    async load(signal) {
      for (const [reference, { load }] of choices) {
        if (load === undefined) continue;
        signal?.throwIfAborted();
        await withProgress(() => `Loading ${reference}`, signal === undefined ? load() : unlessAborted(load(), signal));
      }
    },
  };
}

/** False for a digest, and for what is no image name, such as a program of the process:// runtime. */
function isTag(reference: string): boolean {
  try {
    return parseReference(reference).digest === undefined;
  } catch {
    return false;
  }
}
