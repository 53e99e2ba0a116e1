import {
  digestNameOf,
  findLoadedImage,
  type ImageCatalog,
  imageRepository,
  type KubernetesObject,
  type LoadedImage,
  loadedImageNames,
  type Node,
  qualifiedImageName,
} from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { canRun, checkArchitectures } from './architectures.js';
import type { ClusterImages, Stores } from './cluster-images.js';
import type { LocalImage, LocalImages } from './engines.js';
import type { ExportedImage } from './export-image.js';
import {
  canBePushed,
  contentId,
  imageId,
  isBuiltLocally,
  isInContainerdStore,
  isOfficialImage,
  isPulled,
  looksBuilt,
  pushedDigest,
} from './origin.js';
import type { Pin } from './workloads.js';

export interface ChoiceContext {
  readonly cluster: ClusterImages;
  /** Undefined if the user may not read it. */
  readonly catalog: ImageCatalog | undefined;
  readonly local: LocalImages;
  readonly nowMs: number;
  export(reference: string, image: LocalImage): Promise<ExportedImage>;
}

export interface Choice {
  /** Undefined if the reference stays as written. */
  readonly pin?: Pin;
  /** For the plan, unless the image needs no attention. */
  readonly summary?: string;
  readonly unchecked?: readonly string[];
  /** True if a local build would have been chosen instead. */
  readonly lacksBuild?: boolean;
  readonly load?: () => Promise<void>;
}

/** Kinds whose pods run to completion. They say little about what is released: a failed migration's image never served. */
const finiteKinds = ['Job', 'CronJob', 'Pod'];

/**
 * Chooses what a reference means in this release: a local build, or else an image of the cluster, or else a registry's image.
 * @param workloads those that name it
 * @throws ConfigError if the release must not start
 */
export async function chooseImage(
  reference: string,
  workloads: readonly KubernetesObject[],
  context: ChoiceContext,
): Promise<Choice> {
  const { catalog, local, nowMs } = context;
  const copies = local.found.get(reference) ?? [];
  const wasReleased = (copy: LocalImage) => findCopy(reference, copy, catalog)?.build !== undefined;
  const builds = copies.filter((copy) => isBuiltLocally(reference, copy.inspection, nowMs) || wasReleased(copy));
  const [newest] = builds.sort((a, b) => createdMs(b) - createdMs(a));
  if (newest !== undefined) return chooseBuild(reference, newest, workloads, context);

  const tagged = catalog && findLoadedImage(catalog, qualifiedImageName(reference));
  const running = await findRunningBuild(reference, workloads, context);
  // The catalog lists its oldest image first.
  const latest = catalog?.images.findLast((image) => image === tagged || image === running);
  const lacksBuild = !isOfficialImage(reference);
  const unchecked = copies.flatMap((copy) => skippedCopyNote(reference, copy, latest, nowMs) ?? []);
  if (latest !== undefined && latest === tagged) return { pin: pinOf(latest), unchecked, lacksBuild };

  if (latest === undefined) {
    if (catalog === undefined && lacksBuild && !canBePushed(reference))
      unchecked.push(`whether ${reference} is loaded into the cluster, because you may not read its list of images`);
    return { unchecked, lacksBuild };
  }

  // Otherwise the command would report success for a release without the new build.
  const [failure] = local.failures;
  if (failure !== undefined && copies.length === 0) {
    const remedy = `start the engine, or keep the running image by naming it ${reference}@${latest.digest}`;
    throw new ConfigError(`cannot check for a new build of ${reference} (${failure}); ${remedy}`);
  }
  if (canBePushed(reference))
    unchecked.push(`whether its registry has a newer ${reference}; to release a pushed image, give it a new tag`);
  return { pin: pinOf(latest), summary: 'stays as it runs, because this machine has no build of it', unchecked };
}

/** Says that a local copy is not used, unless it is known to be a pull or the chosen image. */
function skippedCopyNote(
  reference: string,
  { engine, inspection }: LocalImage,
  chosen: LoadedImage | undefined,
  nowMs: number,
): string | undefined {
  if (isPulled(reference, inspection) || Object.hasOwn(chosen?.blobs ?? {}, imageId(inspection))) return undefined;

  const doubt = `whether ${engine}'s ${reference} is your own build`;
  if (!isOfficialImage(reference)) return `${doubt}, so it is not used; to use it, run "flotilla image load ${reference}"`;
  if (!looksBuilt(reference, inspection, nowMs)) return undefined;
  return `${doubt}: it has the name of a public image, so it is not used; to use it, rename it`;
}

async function chooseBuild(
  reference: string,
  image: LocalImage,
  workloads: readonly KubernetesObject[],
  context: ChoiceContext,
): Promise<Choice> {
  const { cluster, catalog } = context;
  const { engine, inspection } = image;
  const nodes = await cluster.nodes();
  const check = (architectures: readonly string[]) => checkArchitectures(reference, architectures, workloads, nodes ?? []);
  const known = findCopy(reference, image, catalog);
  // `inspect` shows only one platform of an index.
  const ownArchitectures = isInContainerdStore(inspection) ? undefined : [inspection.Architecture ?? 'unknown'];
  const architectures = known?.build?.architectures ?? ownArchitectures;
  if (architectures !== undefined) check(architectures);

  const unchecked = nodes === undefined ? [`whether ${reference} fits the nodes' CPUs, because you may not list nodes`] : [];
  const unchanged = known && { pin: pinOf(known), unchecked };
  // Nodes keep an image while a workload names it, but may have garbage-collected an unused one.
  if (unchanged !== undefined && !catalog?.unused.includes(known?.name ?? '')) return unchanged;

  if (nodes === undefined || catalog === undefined || !(await cluster.mayLoad()))
    return unchanged ?? { ...withoutLoading(reference, image, 'only an administrator may load images'), unchecked };
  const { stores, skipped } = await cluster.stores(nodes);
  if (unchanged !== undefined && known !== undefined && (await cluster.hasBlobs(stores, known))) return unchanged;
  if (stores.length === 0) return withoutLoading(reference, image, `no node can load images (${skipped[0] ?? 'there are none'})`);

  const { archive, ...entry } = await context.export(reference, image);
  check(entry.build.architectures);
  const targets = fittingStores(stores, nodes, entry.build.architectures);
  if (targets.length === 0)
    throw new ConfigError(
      `the image ${reference} is built for ${entry.build.architectures.join(' and ')}, which no ready node has`,
    );
  return {
    pin: { digest: entry.digest, canBePulled: false },
    summary: `built by ${engine}, to be loaded`,
    unchecked: skipped.map((reason) => `whether ${reference} reaches ${reason}`),
    // Under its digest only, so that no tag moves and no other workload is affected.
    load: () => cluster.load(targets, archive, { ...entry, name: `${reference}@${entry.digest}` }),
  };
}

/** A build that cannot be loaded has to come from a registry. */
function withoutLoading(reference: string, { inspection }: LocalImage, reason: string): Choice {
  const digest = pushedDigest(reference, inspection);
  if (digest !== undefined) return { pin: { digest, canBePulled: true }, summary: 'built and pushed, and the nodes pull it' };
  if (canBePushed(reference)) return { summary: `the nodes pull it, so it must have been pushed: ${reason}` };
  throw new ConfigError(
    `the image ${reference} exists only on this machine, and ${reason}; push it to a registry, and use that name in the manifest`,
  );
}

/** The catalog's entry for a local image, however it got there. */
function findCopy(reference: string, { inspection }: LocalImage, catalog: ImageCatalog | undefined): LoadedImage | undefined {
  const repository = imageRepository(qualifiedImageName(reference));
  const entries = catalog?.images.filter((image) => loadedImageNames(image).some((name) => imageRepository(name) === repository));
  const ids = [contentId(inspection), imageId(inspection)];
  const released = entries?.find(({ build }) => build !== undefined && ids.includes(build.id));
  return released ?? entries?.find(({ blobs }) => Object.hasOwn(blobs, imageId(inspection)));
}

/** The build that an earlier release gave these workloads for the reference. */
async function findRunningBuild(
  reference: string,
  workloads: readonly KubernetesObject[],
  { cluster, catalog }: ChoiceContext,
): Promise<LoadedImage | undefined> {
  const repository = imageRepository(qualifiedImageName(reference));
  const entries = catalog?.images.filter((image) => imageRepository(digestNameOf(image)) === repository) ?? [];
  if (!entries.some(({ build }) => build !== undefined)) return undefined;

  // All other kinds have the index -1, so their images take precedence.
  const ordered = workloads.toSorted((a, b) => finiteKinds.indexOf(a.kind) - finiteKinds.indexOf(b.kind));
  const running = (await Promise.all(ordered.map((workload) => cluster.runningImages(workload)))).flat();
  const digest = running.find((image) => image.startsWith(`${reference}@`))?.split('@')[1];
  return entries.find((image) => image.digest === digest && image.build !== undefined);
}

function fittingStores(stores: Stores['stores'], nodes: readonly Node[], architectures: readonly string[]): Stores['stores'] {
  const fitting = new Set(nodes.filter((node) => canRun(node, architectures)).map(({ metadata }) => metadata.name));
  return stores.filter((names) => names.some((name) => fitting.has(name)));
}

function pinOf({ digest, isPushed }: LoadedImage): Pin {
  return { digest, canBePulled: isPushed === true };
}

function createdMs({ inspection }: LocalImage): number {
  return Date.parse(inspection.Created ?? '') || 0;
}
