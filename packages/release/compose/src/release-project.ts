import { randomBytes } from 'node:crypto';
import { type KubernetesObject, type ResourceNames, resourceTypes } from '@flotilla/api';
import { ConfigError, shellWords } from '@flotilla/base';
import { type ReleaseOptions, releaseWithLock, withSession } from '@flotilla/deploy';
import { type Answer, clusterImages, imagePlanner, imageReferences } from '@flotilla/release-images';
import { failureDetail, ProgramError } from '@flotilla/system';
import { hashFiles } from './project/archive-packer.ts';
import { type ClusterFacts, readClusterFacts } from './project/cluster-facts.ts';
import { copyData } from './project/copy-data.ts';
import { readHostPath } from './project/host-paths.ts';
import { joinNetworks, planJoining, refuseUndecidedNetworks } from './project/join-networks.ts';
import { findLocalVolumes } from './project/local-volumes.ts';
import { packArchives } from './project/mounted-archives.ts';
import { objectsText } from './project/print-objects.ts';
import { refuseProblems } from './project/problems.ts';
import { describeImages, obtainImages, searchImages } from './project/project-images.ts';
import type { LoadedProject } from './project/read-project.ts';
import { unreadOverride } from './project/unread-override.ts';
import type { Choices } from './translate/choices.ts';
import type { Facts, HostPath } from './translate/facts.ts';
import { imageNameOf, type Project } from './translate/model.ts';
import { toLabel } from './translate/names.ts';
import { runningServices } from './translate/running.ts';
import { storedFiles } from './translate/sent-files.ts';
import { translate } from './translate/translate.ts';

export interface ProjectOptions extends Omit<ReleaseOptions, 'manifests' | 'planImages'> {
  readonly choices: Choices;
  /** From `--image-from`. */
  readonly answers: ReadonlyMap<string, Answer>;
  /** Whether a dry run prints the objects instead of the plan. */
  readonly printsObjects: boolean;
}

/**
 * Builds and releases a Compose project.
 * @returns whether it succeeded
 * @throws ConfigError
 */
export async function releaseProject(loaded: LoadedProject, options: ProjectOptions): Promise<boolean> {
  const { project, files } = loaded;
  // Files are listed later than this, so no edit after it can count as sent.
  const listedMs = options.client.clock.wallMs();
  // Each of these waits for a program or the API.
  const searching = searchImages(project, options);
  searching.catch(() => {}); // It is awaited below, unless another error comes first.
  const { notes, ...local } = await localFacts(loaded, options);
  const early = await withClusterFacts(project, local, options);

  // A build takes minutes, so whatever is wrong without the images comes first.
  const draft = translate(project, early.facts);
  const certain = draft.problems.filter(({ kind }) => kind !== 'image');
  if (!options.isDryRun) refuseProblems(certain, files);
  const sent = [...draft.archives.values()].flatMap((own) => [...own.values()]);
  const failure = new AbortController();
  const signal = AbortSignal.any([options.signal, failure.signal]);
  const [images] = await Promise.all([
    searching.then((found) => obtainImages(loaded, found, { ...early.request, signal })),
    hashFiles(sent, signal),
  ]).catch((error: unknown) => {
    failure.abort();
    throw error;
  });

  return withSession(options, [local.namespace], async (session) => {
    // Another release may have come in between, whose flags and images this one must not undo.
    const current = options.isDryRun ? early : await withClusterFacts(project, local, { ...options, signal: session.signal });
    // The images are built for the nodes that there were.
    const { architecture } = early.facts;
    const prepared = await describeImages(project, images, current.request);
    const translation = translate(project, { ...current.facts, architecture, images: prepared.images });
    refuseProblems(translation.problems, files);

    const stored = storedFiles({ facts: current.facts, running: runningServices(current.facts) });
    const { client } = options;
    using archives = await packArchives(translation, {
      client,
      signal: session.signal,
      stored,
      catalog: current.request.catalog,
    });
    const { objects } = archives;

    const allNotes = [...translation.notes, ...archives.notes, ...notes, ...current.notes, ...prepared.notes];
    if (options.printsObjects) {
      for (const note of [...allNotes, ...translation.unsent.map((text) => `Not sent: ${text}`)]) options.printError(note);
      options.print(objectsText(objects));
      return true;
    }

    const { application, namespace } = local;
    return await releaseWithLock(session, {
      ...options,
      app: application,
      namespace,
      createsNamespaces: options.createsNamespaces || options.namespace === undefined,
      manifests: objects.map((object) => ({ object, source: files[0]?.path ?? '' })),
      notes: allNotes,
      unsent: translation.unsent,
      planImages: imagePlanner(imageAnswers(project, objects, prepared.builds, options.answers), images),
      async prepare(signal) {
        await archives.upload(signal);
        await joinNetworks(current.joining, { client, signal }, options.print);
        await copyData({
          ...options,
          ...translation,
          signal,
          listedMs,
          project: project.name,
          namespace,
          localImages: prepared.local,
        });
        const policies: ResourceNames = resourceTypes.networkPolicies;
        for (const policy of translation.keptPolicies) await client.resource(policies).update(policy, { signal });
      },
    });
  });
}

/** The answers for the planning of images. What Compose has built is the release, whatever its name suggests. */
function imageAnswers(
  project: Project,
  objects: readonly KubernetesObject[],
  builds: readonly string[],
  given: ReadonlyMap<string, Answer>,
): ReadonlyMap<string, Answer> {
  const answers = new Map([...builds.map((reference) => [reference, 'build'] as const), ...given]);
  const open = objects.flatMap(imageReferences);
  // Such an image has its digest already, or its service has no pods.
  const settled = Object.keys(project.services)
    .map((name) => imageNameOf(project, name))
    .filter((reference) => !open.includes(reference));
  return new Map([...answers].filter(([reference]) => !settled.includes(reference)));
}

type LocalFacts = Omit<Facts, keyof ClusterFacts | 'peers'>;

/** What the flags and this machine say, apart from the images. */
async function localFacts(
  { project, files, directory, unset, variables, uses }: LoadedProject,
  { signal, isDryRun, namespace: given, choices, prunes }: ProjectOptions,
): Promise<LocalFacts & { readonly notes: readonly string[] }> {
  const application = toLabel(project.name);
  const namespace = given ?? application;
  if (given === undefined && application.startsWith('kube-'))
    throw new ConfigError(
      `the namespace ${application} would be mistaken for the cluster's own; name the project with --app, or pass -n`,
    );

  const notes: string[] = [];
  const override = unreadOverride(files.map(({ path }) => path));
  if (override !== undefined)
    notes.push(
      `Not read: ${override}, which "docker compose up" would read. To release it too, add ${shellWords('-f', override)}`,
    );

  const volumes = await findLocalVolumes(project.name, signal).catch((error: unknown) => {
    if (!(error instanceof ProgramError)) throw error;
    const subject = `whether this machine's Docker has data of the project (${failureDetail(error).split('\n')[0]})`;
    if (!isDryRun) throw new ConfigError(`cannot check ${subject}; start Docker`);
    notes.push(`Not checked: ${subject}`);
  });

  const paths = new Map<string, HostPath>();
  return {
    application,
    namespace,
    flags: choices,
    keepsLeftovers: prunes === false,
    directory,
    text: files.map(({ text }) => text).join('\n'),
    unset,
    variables,
    uses,
    readHostPath: (path) => paths.getOrInsertComputed(path, readHostPath),
    userId: process.platform === 'linux' ? process.getuid?.() : undefined,
    nowMs: Date.now(),
    newVersion: () => randomBytes(8).toString('hex'),
    localVolumes: volumes ?? new Map(),
    images: {},
    notes,
  };
}

async function withClusterFacts(project: Project, local: LocalFacts, { client, signal, isDryRun, answers }: ProjectOptions) {
  const [{ mayRunServices, hidden, ...cluster }, catalog] = await Promise.all([
    readClusterFacts(client, local.namespace, local.application, signal),
    clusterImages(client, signal).catalog(),
  ]);
  const notes = hidden.map((plural) => `Not checked: what the running services need of their ${plural}, which you may not list`);
  if (!mayRunServices) {
    const problem = 'no node can run a Compose service, which needs Flotilla 0.10 or newer with its built-in runtime';
    if (!isDryRun) throw new ConfigError(`${problem}; upgrade the cluster, or see setup/runtimes.md in the manual`);
    notes.push(`Warning: ${problem}`);
  }

  const hasBuilds = Object.values(project.services).some(({ build }) => build !== undefined);
  const architecture = hasBuilds ? cluster.architecture : undefined;
  const joining = await planJoining(project, { ...local, ...cluster }, { client, signal });
  notes.push(...joining.notes);
  const facts: Facts = { ...local, ...cluster, architecture, peers: joining.peers };
  const services = runningServices(facts);
  if (!services.some(({ owner }) => owner === 'project') && joining.peers.length === joining.joined.length)
    await refuseUndecidedNetworks(project, facts, { client, signal });
  const running = services.flatMap(({ image }) => image ?? []);
  return { facts, notes, joining, request: { isDryRun, architecture, running, catalog, answers, signal } };
}
