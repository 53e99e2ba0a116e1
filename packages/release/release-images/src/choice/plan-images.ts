import { rmSync } from 'node:fs';
import type { KubernetesObject } from '@flotilla/api';
import { ConfigError, unlessAborted } from '@flotilla/base';
import type { ImageHistory, ImagePlan, ImageRequest } from '@flotilla/deploy';
import { withProgress } from '@flotilla/process';
import type { ImageSources } from '@flotilla/records';
import { createArchiveDirectory } from '../load/send-archive.ts';
import type { Answer } from './answers.ts';
import { chooseImage } from './choose-image.ts';
import { type ClusterImages, clusterImages } from './cluster-images.ts';
import { findLocalImages, type LocalImage, type LocalImages } from './engines.ts';
import { type ExportedImage, exportImage } from './export-image.ts';
import type { Choice } from './facts.ts';
import { isTag } from './names.ts';
import { imageReferences, type Pin, pinImages } from './workloads.ts';

/** Where the planning finds its facts. */
interface Surroundings {
  readonly cluster: ClusterImages;
  search(references: readonly string[]): Promise<LocalImages>;
  export(reference: string, image: LocalImage): Promise<ExportedImage>;
}

/**
 * Returns the function that decides where each image of a release comes from. That function exports a new build to a temporary
 * directory, to learn its digest, and throws a ConfigError if an image cannot be released.
 * @param ofDocker the images that the caller has already found there, by reference
 */
export function imagePlanner(
  answers: ReadonlyMap<string, Answer>,
  ofDocker: ReadonlyMap<string, LocalImage> = new Map(),
): (request: ImageRequest) => Promise<ImagePlan> {
  return async ({ client, objects, history, signal }) => {
    const folders: string[] = [];
    const dispose = () => {
      process.off('exit', dispose);
      for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true });
    };
    const surroundings: Surroundings = {
      cluster: clusterImages(client, signal),
      async search(references) {
        if (!references.every((reference) => ofDocker.has(reference))) return findLocalImages(references, { signal });
        const { found, failures } = await findLocalImages(references, { signal, programs: ['podman'] });
        const all = references.map((one) => [one, [ofDocker.get(one) ?? [], found.get(one) ?? []].flat()] as const);
        return { found: new Map(all), failures };
      },
      export(reference, image) {
        const folder = createArchiveDirectory();
        folders.push(folder);
        return withProgress(() => `Exporting ${reference} from ${image.engine}`, exportImage(image, folder, signal));
      },
    };

    process.once('exit', dispose);
    try {
      return { ...(await planImages(objects, history, answers, surroundings)), dispose };
    } catch (error) {
      dispose();
      throw error;
    }
  };
}

/** @throws ConfigError with the problem of every image */
export async function planImages(
  objects: readonly KubernetesObject[],
  history: ImageHistory,
  answers: ReadonlyMap<string, Answer>,
  surroundings: Surroundings,
): Promise<Omit<ImagePlan, 'dispose'>> {
  const { cluster } = surroundings;
  const references = [...new Set(objects.flatMap(imageReferences))].filter(isTag);
  const unknown = [...answers.keys()].find((reference) => !references.includes(reference));
  if (unknown !== undefined) {
    const known = references.length === 0 ? 'omit the flag' : `they have ${references.join(', ')}`;
    throw new ConfigError(`--image-from: the files have no image ${unknown} without a digest; ${known}`);
  }

  const choices = new Map<string, Choice>();
  if (references.length === 0) return planOf(choices, history, []);
  const lookups = Promise.all([cluster.catalog(), surroundings.search(references)]);
  const [catalog, local] = await withProgress(() => 'Looking up the images', lookups);

  const problems: string[] = [];
  for (const reference of references) {
    const workloads = objects.filter((object) => imageReferences(object).includes(reference));
    const exports = new Map<LocalImage, ExportedImage>();
    const exportOnce = async (image: LocalImage) => {
      const exported = exports.get(image) ?? (await surroundings.export(reference, image));
      exports.set(image, exported);
      return exported;
    };
    try {
      const answer = answers.get(reference);
      choices.set(
        reference,
        await chooseImage({ reference, workloads, answer, history, catalog, cluster, local, export: exportOnce }),
      );
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      problems.push(error.message);
    }
  }
  if (problems.length > 0) throw new ConfigError(['nothing was changed:', ...new Set(problems)].join('\n  '));
  return planOf(choices, history, local.failures);
}

function planOf(
  choices: ReadonlyMap<string, Choice>,
  history: ImageHistory,
  engineFailures: readonly string[],
): Omit<ImagePlan, 'dispose'> {
  const lines = [...choices].flatMap(([reference, { summary }]) => (summary === undefined ? [] : `${reference}: ${summary}`));
  const unchecked = [...choices.values()].flatMap((choice) => choice.unchecked ?? []);
  const unbuilt = [...choices.keys()].filter((reference) => choices.get(reference)?.lacksBuild);
  if (unbuilt.length > 0 && engineFailures.length > 0)
    unchecked.push(`whether this machine has a build of ${unbuilt.join(' or ')} (${engineFailures.join('; ')})`);

  return {
    lines,
    unchecked,
    sources: sourcesOf(choices, history),
    newBuilds: [...choices.keys()].filter((reference) => choices.get(reference)?.load !== undefined),
    pin: (object) => pinImages(object, pinsFor(object, choices)),
    async load(signal) {
      for (const [reference, { load }] of choices) {
        if (load === undefined) continue;
        signal.throwIfAborted();
        await withProgress(() => `Loading ${reference}`, unlessAborted(load(), signal));
      }
    },
  };
}

function pinsFor({ kind, metadata }: KubernetesObject, choices: ReadonlyMap<string, Choice>): ReadonlyMap<string, Pin> {
  const isSame = (other: KubernetesObject) =>
    other.kind === kind && other.metadata.name === metadata.name && other.metadata.namespace === metadata.namespace;
  const pins = new Map<string, Pin>();
  for (const [reference, { pin, kept = [] }] of choices) {
    const chosen = [...kept].find(([workload]) => isSame(workload))?.[1] ?? pin;
    if (chosen !== undefined) pins.set(reference, chosen);
  }
  return pins;
}

/** An earlier answer applies while the files or a kept release name its image. */
function sourcesOf(choices: ReadonlyMap<string, Choice>, { sources, releases }: ImageHistory): ImageSources {
  const named = new Set([...choices.keys(), ...releases.flatMap(({ images }) => images.map((image) => image.split('@')[0]))]);
  const earlier = Object.entries(sources).filter(([reference]) => named.has(reference));
  const current = [...choices].flatMap(([reference, { source }]) => (source === undefined ? [] : [[reference, source] as const]));
  return Object.fromEntries([...earlier, ...current]);
}
