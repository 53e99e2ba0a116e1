import { ConfigError } from '@flotilla/base';
import {
  belongsTo,
  chooseApplication,
  contentOf,
  digestOf,
  type Entry,
  findApplication,
  findSame,
  History,
  holdsData,
  identityOf,
  isCustom,
  isOrdinary,
  isPending,
  isRestorable,
  isWorkload,
  kindOf,
  type Live,
  lastGood,
  markOf,
  type Named,
  nameIn,
  namesOf,
  outlasting,
  pendingSinceMs,
  positionOf,
  readAll,
  readingOnce,
  recordAt,
  type Session,
  withoutRepeats,
} from '@flotilla/records';
import { changedKeys, mountedFiles, withCurrentKeys, writtenFileKeys } from './plan/changed-secrets.ts';
import { type Destination, pendingEntries, releaseDestination, workloadDestination } from './plan/destination.ts';
import { recordWhatIsFound } from './plan/found-state.ts';
import { sortLeftovers } from './plan/leftovers.ts';
import { planRelease } from './plan/plan.ts';
import { behindPrerequisites } from './plan/prerequisites.ts';
import { withRecordedEndings } from './plan/recorded-endings.ts';
import { printPlan, type Row } from './plan/render.ts';
import { keepsValues, type SecretsChoice } from './plan/set-keys.ts';
import type { Step, Wanted } from './plan/step.ts';
import { type Members, readMembers } from './record/members.ts';
import type { RunOptions } from './run/after-failure.ts';
import { carryOut } from './run/carry-out.ts';
import { type Change, hasWork } from './run/change.ts';
import { isPendingValue } from './run/new-record.ts';
import { snapshotsOf } from './run/put-back.ts';
import { awaitRemovals } from './run/run-steps.ts';
import { type Locked, withSession } from './run/with-session.ts';
import { parseWorkloads, readWorkloads, redactSecretsOf } from './workload-list.ts';

export interface RollbackOptions extends RunOptions {
  readonly app?: string | undefined;
  /** What happens to the keys of Secrets that differ from the earlier release's. */
  readonly secrets?: SecretsChoice | undefined;
}

interface Situation {
  readonly history: History;
  readonly members: Members;
  readonly destination: Destination;
}

/**
 * Returns an application to an earlier release, or workloads to their earlier pods.
 * @param what nothing, a release's number, or a list such as `deployment/web@7d9c5b,other-namespace/statefulset/db`
 * @returns whether it succeeded
 * @throws ConfigError before anything has changed
 */
export async function rollBack(options: RollbackOptions, what?: string): Promise<boolean> {
  const startMs = options.client.clock.monotonicMs();
  const requests = what === undefined || /^\d+$/.test(what) ? undefined : parseWorkloads(options, '--rollback', what);
  const found = requests === undefined ? await findApplication(options, options.app) : undefined;
  const namespaces = found === undefined ? (requests ?? []).map(({ namespace }) => namespace) : [found.namespace];

  return withSession(options, namespaces, async (session) => {
    const situation = await outlasting(session, async (): Promise<Situation> => {
      const workloads = await readWorkloads(session, requests ?? []);
      const history = await History.open(session, found ?? chooseApplication(options.app, namespaces, workloads));
      let members = await readMembers(session, history);
      if (await awaitRemovals(session, members.objects)) members = await readMembers(session, history);
      await redactSecretsOf(session, withoutRepeats([...workloads, ...members.objects]));
      if (history.isReadable) recordWhatIsFound(history, members.objects, session.client.clock.wallMs());

      const destination =
        requests === undefined
          ? releaseDestination(history, members, what)
          : await workloadDestination(session, history, members, workloads);
      return { history, members, destination };
    });
    const change = await planChange(readingOnce(session), situation, options);
    if (options.isDryRun) return true;
    if (options.secrets !== 'restore') refuseWrittenFiles(change.steps, situation);
    if (options.secrets === undefined) refuseChangedKeys(session, change.steps, situation);

    // The way back from the return of a failed release would be that release.
    const { failed } = situation.destination;
    const hasSucceeded = await carryOut(
      session,
      change,
      { ...options, keepsFailed: options.keepsFailed || failed !== undefined },
      startMs,
    );
    if (hasSucceeded && !change.isRecorded && failed !== undefined && isPending(failed) && !leavesPendingChanges(situation)) {
      situation.history.add({ ...failed, result: 'undone' });
      await situation.history.tryToStore(session);
    }
    return hasSucceeded;
  });
}

/** Whether a failed release has changed more than the named workloads and their configuration. */
function leavesPendingChanges({ destination: { named, failed, entries } }: Situation): boolean {
  return named !== undefined && pendingEntries(failed).some((entry) => findSame(entries, entry) === undefined);
}

/**
 * Prints the plan.
 * @throws ConfigError
 */
async function planChange(session: Locked, situation: Situation, options: RollbackOptions): Promise<Change> {
  const { history, members, destination } = situation;
  const { application } = history;
  const { title, release, withdraws, failed, named } = destination;
  const { wanted, untouched } = await outlasting(session, () => wantedAt(session, situation, options));
  const later = laterObjects(situation);
  const left = await outlasting(session, () => sortLeftovers(session, later.removable, wanted));
  const removed = left.removable;
  const plan = await outlasting(session, () =>
    planRelease(session, behindPrerequisites(wanted.map((one) => withRecordedEndings(history, one))), {
      application,
      isWhole: false,
      removed,
    }),
  );

  const rows = [
    ...removed.map((object): Row => ({ verb: 'remove', object, details: 'came with a later release' })),
    ...left.protected.map(
      (object): Row => ({ verb: 'keep', object, details: `came with a later release, but ${object.reason}` }),
    ),
  ];
  const warnings = [...history.warnings];
  const stay = namesOf(session, [...untouched, ...later.untrusted]);
  if (stay !== '')
    warnings.push(
      `these stay as they are, because they have left the application, or because no administrator has signed their record: ${stay}`,
    );
  printPlan(session, plan, { title, rows, warnings, notes: fileNotes(session, plan.steps, situation, options) });

  const differs = rows.length > 0 || hasWork({ steps: plan.steps, removed });
  if (!differs && failed !== undefined && !leavesPendingChanges(situation))
    session.print(`Release ${failed.number} failed, and is put back. To go further back, pass a release's number to --rollback.`);

  const concernsApplication = named?.some(({ live }) => belongsTo(live, application)) ?? true;
  return {
    history,
    steps: plan.steps,
    removed,
    kept: [...left.protected, ...members.kept.filter((object) => findSame(wanted, object) === undefined)],
    disowned: [],
    others: members.objects.filter((object) => findSame([...wanted, ...later.removable], object) === undefined),
    origin: 'rollback',
    returnsTo: release && positionOf(release),
    withdraws: concernsApplication && (differs || named === undefined) ? withdraws : [],
    commit: release?.commit,
    remotes: release?.remotes,
    imageSources: history.newest?.imageSources ?? {},
    isRecorded:
      concernsApplication && !leavesPendingChanges(situation) && (differs || (failed === undefined && named === undefined)),
  };
}

/** @throws ConfigError if the application could not become that release */
async function wantedAt(
  session: Session,
  situation: Situation,
  { secrets }: RollbackOptions,
): Promise<{ readonly wanted: readonly Wanted[]; readonly untouched: readonly Entry[] }> {
  const { history, destination } = situation;
  const { title, entries, named = [] } = destination;
  const { application } = history;
  const existing = await readAll(session, entries);
  const liveOf = (entry: Omit<Entry, 'content'>) => findSame(existing, entry)?.live;
  const isOwn = (entry: Entry) => liveOf(entry) === undefined || belongsTo(liveOf(entry), application);
  const allowed = entries.filter(
    (entry) => entry.content !== 'withheld' && (isOwn(entry) || findSame(named, entry) !== undefined),
  );

  const running = isPending(history.newest) ? history.newest : lastGood(history.records);
  const isUnchanged = (entry: Entry) =>
    digestOf(entry) !== undefined && digestOf(entry) === digestOf(findSame(running?.objects ?? [], entry));
  const untouched = entries.filter((entry) => isRestorable(entry) && !allowed.includes(entry) && !isUnchanged(entry));
  const essential = untouched.filter((entry) => entry.content === 'withheld' && (isWorkload(entry) || isCustom(entry)));
  if (essential.length > 0) {
    throw new ConfigError(
      `nothing was changed: ${namesOf(session, essential)} can go back only if an administrator has made that release and runs this command. Deploy the earlier files instead`,
    );
  }

  const markFor = (entry: Entry) => (isOwn(entry) ? markOf(application) : undefined);
  const failedSinceMs = pendingSinceMs(history.records);
  const snapshots = snapshotsOf(allowed, markFor, title).map((one) => ({ ...one, failedSinceMs }));
  const returning = (one: Wanted) => (secrets === 'keep' ? filesIn(situation, one) : new Map());
  const wanted = snapshots.map((one) => (keepsValues(secrets) ? withCurrentKeys(one, liveOf(one), returning(one)) : one));
  return { wanted, untouched };
}

/** The objects that later releases have created. Those that they have only adopted stay. */
function laterObjects({ history, members, destination }: Situation): {
  readonly removable: readonly Live[];
  readonly untrusted: readonly Live[];
} {
  const { entries, release, failed, named } = destination;
  const absent = members.objects.filter(
    (object) => named === undefined && isRestorable(object) && findSame(entries, object) === undefined,
  );
  const creators = (object: Live) =>
    history.records.filter(({ number, created }) => number > (release?.number ?? 0) && created.includes(identityOf(object)));
  const later = absent.filter((object) => creators(object).length > 0);

  // An unsigned record cannot show that an object was not part of its release.
  const source = failed ?? release;
  const isTrusted = (object: Live) =>
    source !== undefined && history.isSigned(source) && creators(object).some((record) => history.isSigned(record));
  const removable = later.filter((object) => isTrusted(object) || isOrdinary(object, history.application.namespace));
  return { removable, untrusted: later.filter((object) => !removable.includes(object)) };
}

function filesIn({ members, destination }: Situation, secret: Named): ReadonlyMap<string, string> {
  const objects = [...members.objects.map(({ live }) => live), ...destination.entries.flatMap((entry) => contentOf(entry) ?? [])];
  return mountedFiles(secret.name, kindOf(secret) === 'Secret' ? objects : []);
}

/** The lines of the plan that name the mounted files which go back, or which stay although they differ. */
function fileNotes(session: Session, steps: readonly Step[], situation: Situation, { secrets }: RollbackOptions): string[] {
  return steps.flatMap((step) => {
    const files = filesIn(situation, step);
    const earlier = contentOf(findSame(situation.destination.entries, step));
    const paths =
      step.live === undefined ? [] : [...new Set(changedKeys(step.live, earlier).flatMap((key) => files.get(key) ?? []))];
    const verb = secrets === 'keep-all' ? 'Files that stay as they are' : 'Files that go back';
    return paths.length === 0 ? [] : `${verb}: ${paths.join(', ')}, in ${nameIn(session.home, step)}`;
  });
}

/**
 * The return of a failed release needs no consent. Either way, the service's version stays in the file's claim.
 * @throws ConfigError if a mounted file would go back that its service has changed since
 */
function refuseWrittenFiles(steps: readonly Step[], situation: Situation): void {
  if (situation.destination.failed !== undefined) return;
  const claims = situation.members.objects.filter(holdsData).map(({ live }) => live);
  const paths = steps
    .filter((step) => kindOf(step) === 'Secret')
    .flatMap((step) => writtenFileKeys(step.live, step.result, claims).map((key) => filesIn(situation, step).get(key) ?? key));
  if (paths.length === 0) return;
  throw new ConfigError(
    `nothing was changed, because a service has changed ${[...new Set(paths)].join(', ')}, which would go back. ` +
      'Pass --secrets=keep-all to keep the current files, variables and secrets, or --secrets=restore for everything as it was',
  );
}

/**
 * The values of a failed release are put back without a question.
 * @throws ConfigError
 */
function refuseChangedKeys(session: Session, steps: readonly Step[], situation: Situation): void {
  const { history, destination } = situation;
  let hasFiles = false;
  const lines = steps.flatMap((step) => {
    if (kindOf(step) !== 'Secret' || !step.changesData) return [];
    const now = recordAt(step.live, 'data');
    const isOfFailed = (key: string) => destination.failed !== undefined && isPendingValue(history, step, key, now[key]);
    const keys = changedKeys(step.live, step.result).filter((key) => !isOfFailed(key));
    const files = filesIn(situation, step);
    hasFiles ||= keys.some((key) => files.has(key));
    return keys.length === 0
      ? []
      : `${nameIn(session.home, step)}: ${[...new Set(keys.map((key) => files.get(key) ?? key))].join(', ')}`;
  });
  if (lines.length === 0) return;

  const advice = hasFiles
    ? 'A password or key may have been rotated since. Pass --secrets=keep to keep the current variables and secrets while the files go back, --secrets=keep-all to keep the files too, or --secrets=restore for everything as it was'
    : 'A password may have been rotated since. Pass --secrets=keep to keep the current values, or --secrets=restore for the earlier ones';
  throw new ConfigError(['nothing was changed, because these keys of Secrets would change:', ...lines, advice].join('\n  '));
}
