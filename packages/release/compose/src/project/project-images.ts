/** Has Compose build and pull a project's images, and learns what they declare. */

import { rmSync } from 'node:fs';
import { findLoadedImage, type ImageCatalog, qualifiedImageName } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import {
  type Answer,
  createArchiveDirectory,
  exportImage,
  findLocalImages,
  type Inspection,
  isTag,
  type LocalImage,
  originOf,
} from '@flotilla/release-images';
import type { ImageFacts } from '../translate/facts.ts';
import { imageNameOf, type Project } from '../translate/model.ts';
import { buildPlatformOf } from '../translate/platform.ts';
import type { LoadedProject } from './read-project.ts';

/** The part of `Inspection.Config` that a release uses. Durations are nanoseconds. */
interface ImageConfig {
  readonly Cmd?: readonly string[] | null;
  readonly User?: string;
  readonly Volumes?: object | null;
  readonly ExposedPorts?: object | null;
  readonly Healthcheck?: { readonly Test?: string[]; readonly Retries?: number } & Partial<
    Record<'Interval' | 'Timeout' | 'StartPeriod', number>
  >;
}

interface Request {
  readonly isDryRun: boolean;
  readonly architecture: string | undefined;
  /** Those of the cluster. The first of a reference counts. */
  readonly running: readonly ImageFacts[];
  readonly catalog: ImageCatalog | undefined;
  /** From `--image-from`. */
  readonly answers: ReadonlyMap<string, Answer>;
  readonly signal: AbortSignal;
}

type LocalImages = ReadonlyMap<string, LocalImage>;

export interface ProjectImages {
  /** By service. In a dry run, an image is missing if it would have to be built or pulled. */
  readonly images: Readonly<Record<string, ImageFacts>>;
  /** The references that Compose has built. */
  readonly builds: readonly string[];
  /** The IDs of those that the local engine has. */
  readonly local: readonly string[];
  readonly notes: readonly string[];
}

function servicesOf(project: Project, { running, answers }: Request) {
  const services = Object.entries(project.services).map(([name, { build, pull_policy: policy }]) => {
    const reference = imageNameOf(project, name);
    const earlier = running.find((facts) => facts.reference === reference);
    const isBuilt = build !== undefined && ['build', 'docker'].includes(answers.get(reference) ?? 'build');
    return { name, reference, earlier, policy, isBuilt };
  });
  const distinct = (some: typeof services) => [...new Set(some.map(({ reference }) => reference))];
  return { services, references: distinct(services), builds: distinct(services.filter(({ isBuilt }) => isBuilt)) };
}

/**
 * @returns Docker's images of the project, by reference
 * @throws ConfigError
 */
export async function searchImages(
  project: Project,
  { isDryRun, signal }: Pick<Request, 'isDryRun' | 'signal'>,
): Promise<LocalImages> {
  const references = new Set(Object.keys(project.services).map((name) => imageNameOf(project, name)));
  const { found, failures } = await findLocalImages([...references], { signal, programs: ['docker'] });
  if (failures.length > 0 && !isDryRun)
    throw new ConfigError(`a Compose file needs a running Docker engine (${failures[0]}); start it`);
  return new Map([...found].flatMap(([reference, [image]]) => (image === undefined ? [] : [[reference, image] as const])));
}

/**
 * Builds and pulls, except in a dry run.
 * @param local the result of `searchImages`
 * @returns the same afterwards
 * @throws ConfigError
 */
export async function obtainImages(
  { compose, project }: LoadedProject,
  local: LocalImages,
  request: Request,
): Promise<LocalImages> {
  const { isDryRun, architecture, signal } = request;
  const { services, builds } = servicesOf(project, request);
  const built = services.filter(({ isBuilt }) => isBuilt);
  const pulled = services.filter(
    ({ reference, earlier, policy }) =>
      !builds.includes(reference) && (policy === 'always' || (!local.has(reference) && earlier === undefined)),
  );
  if (isDryRun || built.length + pulled.length === 0) return local;

  const namesOf = (some: typeof services) => some.map(({ name }) => name);
  if (pulled.length > 0) await compose.run('pull', namesOf(pulled), signal);
  if (built.length > 0) await compose.run('build', namesOf(built), signal, platformOverride(project, architecture));
  return searchImages(project, request);
}

/**
 * A Compose file that gives each build one platform. A build for several fails with Docker's classic image store, or stays in
 * the builder's cache, so that an earlier image would be released.
 */
function platformOverride({ services }: Project, architecture: string | undefined): string | undefined {
  const lines = Object.entries(services).flatMap(([name, service]) => {
    const platform = service.build && buildPlatformOf(service, architecture);
    if (platform === undefined) return [];
    const quoted = JSON.stringify(platform);
    return `  ${JSON.stringify(name)}: { platform: ${quoted}, build: { platforms: !override [${quoted}] } }`;
  });
  return lines.length === 0 ? undefined : ['services:', ...lines].join('\n');
}

/** @throws ConfigError */
export async function describeImages(project: Project, local: LocalImages, request: Request): Promise<ProjectImages> {
  const { isDryRun, answers } = request;
  const { services, references, builds } = servicesOf(project, request);
  const notes: string[] = [];
  const known = new Map<string, ImageFacts | undefined>();
  for (const { reference, earlier } of services.filter(
    (one, index) => services.findIndex((other) => other.reference === one.reference) === index,
  )) {
    const image = local.get(reference);
    const isOlder = Date.parse(image?.inspection.Created ?? '') < Date.parse(earlier?.created ?? '');
    const keepsEarlier = !builds.includes(reference) && (isOlder || answers.get(reference) === 'cluster');
    if (keepsEarlier && isOlder)
      notes.push(`Kept: the ${reference} that runs, because this machine's is older. To go back to that, name its digest`);

    const digest =
      image && !keepsEarlier && !builds.includes(reference)
        ? await registryDigest(reference, image, earlier, request)
        : undefined;
    const isSame = image === undefined || keepsEarlier || (digest !== undefined && digest === earlier?.digest);
    known.set(reference, isSame && earlier !== undefined ? earlier : image && factsOf(reference, image.inspection, digest));
  }

  const unknown = references.filter((reference) => known.get(reference) === undefined);
  if (unknown.length > 0 && !isDryRun)
    throw new ConfigError(
      `this machine's Docker has no image ${unknown.join(', ')}, so the volumes that it declares are unknown; pull or load it`,
    );
  if (unknown.length > 0)
    notes.push(
      `Not checked: the volumes, ports and health checks of ${unknown.join(', ')}, because a dry run neither builds nor pulls`,
    );
  const stale = builds.filter((reference) => isDryRun && !unknown.includes(reference));
  if (stale.length > 0)
    notes.push(`Not checked: whether the sources of ${stale.join(', ')} have changed, because a dry run does not build`);

  const entries = services.flatMap(({ name, reference }) =>
    [known.get(reference) ?? []].flat().map((facts) => [name, facts] as const),
  );
  const ids = [...local.values()].map(({ inspection }) => inspection.Id);
  return { local: ids, images: Object.fromEntries(entries), builds: builds.filter((reference) => local.has(reference)), notes };
}

/** @returns undefined unless the nodes are to pull the image. The planning of images decides on every other. */
async function registryDigest(
  reference: string,
  image: LocalImage,
  earlier: ImageFacts | undefined,
  request: Request,
): Promise<string | undefined> {
  const { catalog, answers, signal } = request;
  const isLoaded = catalog !== undefined && findLoadedImage(catalog, qualifiedImageName(reference)) !== undefined;
  // The application's record has an earlier `--image-from`, which only the planning reads.
  const isPlanned = answers.has(reference) || (earlier !== undefined && earlier.digest === undefined);
  if (!isTag(reference) || isPlanned || isLoaded) return undefined;
  if (image.inspection.RepoDigests?.some((name) => name.endsWith(`@${earlier?.digest}`))) return earlier?.digest;

  const { kind, digest } = await originOf(reference, image.inspection, async () => {
    const directory = createArchiveDirectory();
    try {
      return (await exportImage(image, directory, signal)).repositories;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
  return kind === 'pulled' || kind === 'published' ? digest : undefined;
}

function factsOf(reference: string, { Config, Created }: Inspection, digest: string | undefined): ImageFacts {
  const { Cmd, User, Volumes, ExposedPorts, Healthcheck: check }: ImageConfig = Config ?? {};
  const duration = (nanoseconds = 0) => `${Math.ceil(nanoseconds / 1e6)}ms`;
  const healthcheck = check && {
    test: check.Test ?? [],
    retries: check.Retries ?? 0,
    interval: duration(check.Interval),
    timeout: duration(check.Timeout),
    start_period: duration(check.StartPeriod),
  };
  return {
    reference,
    ...(digest !== undefined && { digest, created: Created }),
    volumes: Object.keys(Volumes ?? {}),
    ports: Object.keys(ExposedPorts ?? {}),
    cmd: Cmd ?? [],
    ...(User && { user: User }),
    healthcheck: healthcheck ?? undefined,
  };
}
