import { equalJson, hasReason, ignoreNotFound, type Job, type Persisted, resourceTypes } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import type { Target } from '@flotilla/cluster';
import {
  applicationOf,
  chooseApplication,
  contentOf,
  fieldAt,
  findSame,
  History,
  isJob,
  isPending,
  isUnnamed,
  isWorkload,
  kindOf,
  type Live,
  type Located,
  lastGood,
  lastingWorkloadsOf,
  markFor,
  markOf,
  namesOf,
  outlasting,
  podSpecOf,
  positionOf,
  readAll,
  readingOnce,
  refuseOthersObjects,
  type Session,
} from '@flotilla/records';
import type { ImagePlan, ImageRequest } from './images.ts';
import { pinnedUnlessAdopted } from './plan/adopted-jobs.ts';
import { recordWhatIsFound } from './plan/found-state.ts';
import { describeHook, isSkippedHook, withJobsInOrder } from './plan/job-order.ts';
import { sortLeftovers } from './plan/leftovers.ts';
import { planRelease } from './plan/plan.ts';
import { printPlan, type Row } from './plan/render.ts';
import { refuseReplacedClaims } from './plan/replaced-claims.ts';
import { type Repository, releaseFromElsewhere } from './plan/same-repository.ts';
import { confirmSetKeys, type SetKeysOptions, setKeysWarnings, withSetKeys } from './plan/set-keys.ts';
import type { Wanted } from './plan/step.ts';
import { type Input, mainNamespaces, resolveTargets } from './plan/targets.ts';
import { imagesIn, type Members, readMembers } from './record/members.ts';
import { lastAppliedOf } from './record/snapshot.ts';
import type { RunOptions } from './run/after-failure.ts';
import { carryOut } from './run/carry-out.ts';
import { type Change, hasWork } from './run/change.ts';
import { restartLines } from './run/failure.ts';
import { awaitRemovals } from './run/run-steps.ts';
import { type Locked, withSession } from './run/with-session.ts';

export interface ReleaseOptions extends RunOptions, Input, SetKeysOptions {
  /** The application whose whole files these are. Files without a name update what they contain, and remove nothing. */
  readonly app?: string | undefined;
  /** Whether what has left the files is removed. If it is undefined, the user is asked. */
  readonly prunes?: boolean | undefined;
  readonly createsNamespaces?: boolean | undefined;
  /** Accepts files that have none of the application's workloads. */
  readonly hasNewWorkloads?: boolean | undefined;
  /** Accepts empty claims in place of those that the application stops using. */
  readonly hasNewClaims?: boolean | undefined;
  readonly repository?: Repository | undefined;
  /** Accepts files from another repository than the earlier releases'. */
  readonly hasNewRepository?: boolean | undefined;
  /** Lines for the plan, about what the objects were made from. */
  readonly notes?: readonly string[] | undefined;
  /** The owner's edits that the objects lack. Each completes "Not sent:". */
  readonly unsent?: readonly string[] | undefined;
  planImages(request: ImageRequest): Promise<ImagePlan>;
  /** Brings into the cluster what the objects need before their first pod starts. It runs once the plan is accepted. */
  prepare?(signal: AbortSignal): Promise<void>;
}

const surveyAgeMsMax = 1_000;

/** What the cluster and the records say about the files. */
interface Survey {
  /** The session that has what was read. */
  readonly reading: Locked;
  readonly history: History;
  /** What is released, in order. */
  readonly targets: readonly (Target & Located)[];
  readonly skippedHooks: readonly Target[];
  /** The application's objects that are not in the files. */
  readonly absent: Members;
  /** The application's objects that are not released, but stay part of it. */
  readonly skipped: readonly Live[];
}

/**
 * Plans a release, carries it out, and prints the result.
 * @returns whether it succeeded
 * @throws ConfigError, StatusError or ConnectionError before anything has changed; the signal's reason
 */
export async function release(options: ReleaseOptions): Promise<boolean> {
  const targets = await targetsOf(options);
  return withSession(options, mainNamespaces(targets), (session) => releaseTargets(session, targets, options));
}

/** The same, for objects that depend on what the cluster has, and were therefore made under the lock of their namespace. */
export async function releaseWithLock(session: Locked, options: ReleaseOptions): Promise<boolean> {
  return releaseTargets(session, await targetsOf(options), options);
}

async function targetsOf(options: ReleaseOptions): Promise<readonly Target[]> {
  const written = await resolveTargets(options.client, options, options.signal);
  return [...(await missingNamespaces(options, written)), ...written];
}

async function releaseTargets(session: Locked, targets: readonly Target[], options: ReleaseOptions): Promise<boolean> {
  const { client } = session;
  const startMs = client.clock.monotonicMs();
  for (const target of targets) {
    for (const name of [target.name, target.namespace ?? '']) session.redactor.addName(name);
    if (kindOf(target) === 'Secret') session.redactor.addSecret(target.object);
  }

  const found = await outlasting(session, () => survey(session, targets, options));
  const { records, newest } = found.history;
  const releases = records.map(({ number, result, objects }) => ({
    number,
    isGood: result === 'good',
    // An install hook keeps the first build for ever.
    images: imagesIn(objects.filter((entry) => findSame(found.skippedHooks, entry) === undefined)),
  }));
  const history = { sources: newest?.imageSources ?? {}, releases };
  const objects = found.targets.map(({ object }) => object);
  const surveyedMs = client.clock.monotonicMs();
  const images = await outlasting(session, () => options.planImages({ client, objects, history, signal: session.signal }));
  try {
    // The export of an image can take minutes.
    const isFresh = client.clock.monotonicMs() - surveyedMs < surveyAgeMsMax;
    const change = await planChange(isFresh ? found.reading : readingOnce(session), found, images, options);
    if (options.isDryRun) return true;

    await images.load(session.signal);
    await options.prepare?.(session.signal);
    const hasSucceeded = await carryOut(session, change, options, startMs);
    if (hasSucceeded && options.app !== undefined) await forgetEmptied(session, found);
    return hasSucceeded;
  } finally {
    images.dispose();
  }
}

/** @throws ConfigError if one is missing, and the user does not want it */
async function missingNamespaces(
  { client, signal, createsNamespaces, isDryRun, ask }: ReleaseOptions,
  targets: readonly Target[],
): Promise<readonly Target[]> {
  const type = resourceTypes.namespaces;
  const names = [...new Set(targets.flatMap(({ namespace }) => namespace ?? []))];
  const missing: Target[] = [];
  for (const name of names.filter((one) => findSame(targets, { type, name: one, namespace: undefined }) === undefined)) {
    const namespace = await client
      .resource(type)
      .get(name, { signal })
      .catch((error: unknown) => hasReason(error, 'Forbidden') || ignoreNotFound(error));
    if (namespace !== undefined) continue;

    const isWanted =
      createsNamespaces || (ask !== undefined && (isDryRun || (await ask(`Namespace ${name} does not exist. Create it?`))));
    if (!isWanted) throw new ConfigError(`namespace ${name} does not exist; to create it, pass --create-namespace`);
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    missing.push({ type, name, namespace: undefined, object, source: '--create-namespace' });
  }
  return missing;
}

async function survey(session: Locked, written: readonly Target[], options: ReleaseOptions): Promise<Survey> {
  const { app, hasNewWorkloads } = options;
  const reading = readingOnce(session);
  const existing = await readAll(reading, written);
  const located = written.map((target) => ({ ...target, live: findSame(existing, target)?.live }));
  const application = chooseApplication(app, [...new Set([session.home, ...mainNamespaces(written)])], located);
  const history = await History.open(session, application);
  const members = await readMembers(reading, history);
  if (await awaitRemovals(session, members.objects)) return survey(session, written, options);

  if (app !== undefined) {
    refuseOthersObjects(session, application, located);
    const foreign = options.hasNewRepository ? undefined : await releaseFromElsewhere(history.records, options.repository);
    if (foreign !== undefined) {
      throw new ConfigError(
        `release ${foreign.number} of the application ${app} came from another Git repository: this one has neither its commit ${foreign.commit} nor its remote. Nothing was changed. ` +
          'If the files are another application, name it with --app. If they are the same one, pass --new-repository',
      );
    }

    const workloads = members.objects.filter(isWorkload);
    const isUnrelated = workloads.length > 0 && workloads.every((workload) => findSame(written, workload) === undefined);
    if (isUnrelated && !hasNewWorkloads) {
      throw new ConfigError(
        `the files have none of the workloads of the application ${app}: ${namesOf(session, workloads)}. Nothing was changed. ` +
          'If they are another application, name it with --app. If they replace those workloads, pass --new-workloads',
      );
    }
  }

  // A namespace that --create-namespace has made was never in the files.
  const isInUse = (object: Live) => kindOf(object) === 'Namespace' && written.some(({ namespace }) => namespace === object.name);
  const isAbsent = (object: Live) => findSame(written, object) === undefined && !isInUse(object);
  const own = existing.filter((object) => markFor(object, application, app !== undefined) !== undefined);
  if (history.isReadable)
    recordWhatIsFound(history, [...own, ...members.objects.filter(isAbsent)], session.client.clock.wallMs());

  // An install hook runs until the application has been installed once.
  const isInstalled = lastGood(history.records) !== undefined || history.records[0]?.origin === 'found';
  const isFirst = history.isReadable ? !isInstalled : !existing.some(isWorkload);
  const skippedHooks = located.filter((target) => isSkippedHook(target, isFirst));
  const released = located.filter((target) => !skippedHooks.includes(target));
  return {
    reading,
    history,
    targets: withJobsInOrder(released, isFirst),
    skippedHooks,
    absent: { objects: members.objects.filter(isAbsent), kept: members.kept.filter(isAbsent) },
    skipped: members.objects.filter((object) => !isAbsent(object) && findSame(released, object) === undefined),
  };
}

function wantedOf({ live, ...target }: Target & Located, { history }: Survey, images: ImagePlan, isWhole: boolean): Wanted {
  const written = { ...target, mark: markFor({ ...target, live }, history.application, isWhole) };
  const pinned = { ...written, object: images.pin(target.object) };
  // The cast is safe, because the object was read from the resource of Jobs.
  if (isJob(target)) return pinnedUnlessAdopted(written, pinned, live as Persisted<Job> | undefined, images.newBuilds);

  // `kubectl rollout undo` brings back an earlier release's containers and variables, but not the annotation that lists them.
  const podSpec = podSpecOf(target, live);
  const versions = history.records
    .filter(({ origin }) => origin !== 'found')
    .map(({ objects }) => contentOf(findSame(objects, target)));
  const running = versions.findLast((version) => podSpec !== undefined && equalJson(podSpecOf(target, version), podSpec));
  const template = fieldAt(lastAppliedOf(running), 'spec', 'template');
  return template === undefined ? pinned : { ...pinned, alsoApplied: { spec: { template } } };
}

/**
 * Prints the plan, and asks what it must.
 * @throws ConfigError
 */
async function planChange(session: Locked, found: Survey, images: ImagePlan, options: ReleaseOptions): Promise<Change> {
  const { history, absent, skippedHooks } = found;
  const { application, newest } = history;
  const isWhole = options.app !== undefined;
  const wanted = found.targets.map((target) => withSetKeys(wantedOf(target, found, images, isWhole), target.live, options));

  const candidates = isWhole ? [...absent.objects, ...absent.kept] : [];
  const left = await outlasting(session, () => sortLeftovers(session, candidates, wanted));
  const keepsLeftovers = options.prunes === false;
  const removed = keepsLeftovers ? [] : left.removable;
  const plan = await outlasting(session, () => planRelease(session, wanted, { application, isWhole, removed }));

  if (!options.hasNewClaims)
    await outlasting(session, () => refuseReplacedClaims(session, plan.steps, isWhole ? absent.objects : []));

  // The claims of a StatefulSet that stays are its own matter.
  const kept = left.protected.filter((object) => !keepsLeftovers || findSame(candidates, object) !== undefined);
  const newlyKept = kept.filter((object) => findSame(absent.kept, object) === undefined);
  const rows = [
    ...left.removable.map((object): Row => ({ verb: keepsLeftovers ? 'keep' : 'remove', object, details: 'has left the files' })),
    ...newlyKept.map((object): Row => ({ verb: 'keep', object, details: `is not in the files, but ${object.reason}` })),
  ];
  const differs = rows.length > 0 || hasWork({ steps: plan.steps, removed });

  const unchecked = [...images.unchecked];
  if (isWhole && !history.isReadable)
    unchecked.push('what has left the files, because you may not read the records of earlier releases');
  const title = history.isReadable ? `release ${history.nextNumber} of ${application.name}` : application.name;
  const warnings = [...history.warnings, ...setKeysWarnings(session.home, found.targets, options)];
  printPlan(session, plan, {
    title,
    images: images.lines,
    rows,
    notes: options.notes,
    unsent: options.unsent,
    warnings,
    unchecked,
  });
  await confirmSetKeys(session.home, found.targets, options);
  if (differs && skippedHooks.length > 0)
    session.print(`Skipped hooks: ${skippedHooks.map((hook) => describeHook(session.home, hook)).join(', ')}`);
  if (options.isDryRun) for (const line of restartLines(session, plan.steps)) session.print(line);
  else if (options.prunes === undefined && removed.length > 0) await confirmRemoval(session, removed, options);

  const good = lastGood(history.records);
  const hasNewSource = Object.entries(images.sources).some(([reference, source]) => newest?.imageSources[reference] !== source);
  const remotes = isWhole ? options.repository?.remotes : undefined;
  const hasMoved = options.hasNewRepository === true && !equalJson(remotes, newest?.remotes);
  // Without a new record, a workload that was deleted by hand and has left the files would count as missing for ever.
  const known = [...plan.steps, ...found.skipped, ...candidates];
  const hasLostWorkload = isWhole && lastingWorkloadsOf(good).some((workload) => findSame(known, workload) === undefined);
  return {
    history,
    steps: plan.steps,
    removed,
    kept: isWhole ? kept : absent.kept,
    disowned: keepsLeftovers ? left.removable : [],
    others: [...found.skipped, ...(isWhole ? [] : absent.objects)],
    origin: 'release',
    // Files that change nothing are the last good release again.
    returnsTo: !differs && !isPending(newest) && good !== undefined ? positionOf(good) : undefined,
    withdraws: [],
    commit: options.repository?.commit,
    remotes,
    imageSources: images.sources,
    isRecorded: differs || (history.isReadable && (newest?.result !== 'good' || hasNewSource || hasMoved || hasLostWorkload)),
  };
}

/** @throws ConfigError unless the user agrees */
async function confirmRemoval(session: Session, leftovers: readonly Live[], { ask }: ReleaseOptions): Promise<void> {
  const names = namesOf(session, leftovers);
  if (await ask?.(`Remove ${names} once the new pods are ready?`)) return;
  throw new ConfigError(
    `nothing was changed, because these have left the files: ${names}. Pass --prune to remove them, or --no-prune to keep them`,
  );
}

/** Deletes the records of unnamed applications from which this release has taken the last object. */
async function forgetEmptied(session: Session, { targets, history }: Survey): Promise<void> {
  const former = targets.flatMap(({ live }) => applicationOf(live) ?? []).filter(isUnnamed);
  for (const application of new Map(former.map((one) => [markOf(one), one])).values()) {
    if (markOf(application) === markOf(history.application)) continue;
    const other = await outlasting(session, () => History.open(session, application));
    const { objects, kept } = await outlasting(session, () => readMembers(session, other));
    if (objects.length + kept.length === 0) await other.delete(session);
  }
}
