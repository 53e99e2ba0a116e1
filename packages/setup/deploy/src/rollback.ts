import { equalJson, type KubernetesObject } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import {
  annotationOf,
  fieldAt,
  findSame,
  isRestorable,
  kindOf,
  nameIn,
  recordAt,
  withAnnotation,
  withField,
  withoutRepeats,
} from './objects.js';
import { checksumKeyAnnotation } from './plan/checksums.js';
import { sortLeftovers } from './plan/leftovers.js';
import { planRelease } from './plan/plan.js';
import { type Row, renderPlan } from './plan/render.js';
import type { Step, Wanted } from './plan/step.js';
import { belongsTo, chooseApplication, markOf } from './record/application.js';
import { findApplication } from './record/find-application.js';
import { entriesOf, type Members, readMembers, recordWhatIsFound } from './record/found.js';
import { History } from './record/history.js';
import {
  contentOf,
  type Entry,
  entryOf,
  isPending,
  lastGood,
  positionOf,
  type ReleaseRecord,
  releaseBefore,
} from './record/record.js';
import { snapshotOf, withTemplate } from './record/snapshot.js';
import { isOrdinary } from './record/trust.js';
import { carryOut, type RunOptions, tryToStore } from './run/carry-out.js';
import { namesOf, snapshotsOf } from './run/put-back.js';
import { type Locked, withSession } from './run/with-session.js';
import { type Live, outlasting, readAll, type Session } from './session.js';
import { listRevisions } from './wait/revisions.js';
import { type NamedWorkload, parseWorkloads, readWorkloads, redactSecretsOf } from './workload-list.js';

export interface RollbackOptions extends RunOptions {
  readonly app?: string | undefined;
  /** What happens to the keys of Secrets that differ from the earlier release's. */
  readonly secrets?: 'restore' | 'keep' | undefined;
}

/** Where a rollback leads. */
interface Destination {
  /** Completes "Plan for". */
  readonly title: string;
  /** The application's objects there. Its other objects are removed. */
  readonly entries: readonly Entry[];
  /** The release that they are from. */
  readonly record: ReleaseRecord | undefined;
  /** Whether they are all of that release. */
  readonly isWhole: boolean;
  /** The failed release whose return this completes. */
  readonly failed?: ReleaseRecord | undefined;
  /** Workloads that the user has named. They need not belong to the application. */
  readonly named?: readonly Live[];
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
    const { history, members, destination } = await outlasting(session, async () => {
      const workloads = await readWorkloads(session, requests ?? []);
      const history = await History.open(session, found ?? chooseApplication(options.app, namespaces, workloads));
      const members = await readMembers(session, history);
      await redactSecretsOf(session, withoutRepeats([...workloads, ...members.objects]));
      if (history.isReadable) recordWhatIsFound(history, members.objects, session.client.clock.wallMs());

      const destination =
        requests === undefined
          ? releaseDestination(history, members, what)
          : await workloadDestination(session, history, members, workloads);
      return { history, members, destination };
    });
    return goTo(session, history, members, destination, options, startMs);
  });
}

function releaseDestination(history: History, members: Members, number: string | undefined): Destination {
  const { records, newest, application } = history;
  const to = (record: ReleaseRecord): Destination => ({
    title: `the return of ${application.name} to release ${record.number}`,
    entries: record.objects,
    record,
    isWhole: true,
  });
  const listed = `"flotilla releases" lists them`;

  if (number !== undefined) {
    const record = records.find((one) => one.number === Number(number));
    if (record === undefined) throw new ConfigError(`${application.name} has no record of release ${number}; ${listed}`);
    if (record.result !== 'good' && record.result !== 'withdrawn')
      throw new ConfigError(`release ${number} of ${application.name} has not succeeded; to try it again, deploy its files`);
    return to(record);
  }

  // The repetition of an interrupted rollback continues it.
  const begun = newest?.result === 'unfinished' && newest.origin === 'rollback' ? newest.returnsTo : undefined;
  const continued = records.findLast((record) => ['good', 'withdrawn'].includes(record.result) && positionOf(record) === begun);
  if (continued !== undefined) return to(continued);

  const good = lastGood(records);
  if (newest !== undefined && newest.result !== 'good' && (good !== undefined || newest.before?.length)) {
    const before = isPending(newest) ? (newest.before ?? []) : [];
    const entries = withoutRepeats([...before, ...entriesOf(members.objects)]).filter(({ content }) => content !== 'absent');
    return {
      title: `the return of ${application.name} from the failed release ${newest.number}`,
      entries,
      record: good,
      isWhole: true,
      failed: newest,
    };
  }

  const earlier = good && releaseBefore(records, good);
  if (earlier === undefined) throw new ConfigError(`${application.name} has no earlier good release to go back to; ${listed}`);
  return to(earlier);
}

async function workloadDestination(
  session: Session,
  history: History,
  members: Members,
  workloads: readonly (NamedWorkload & Live)[],
): Promise<Destination> {
  const changed: Entry[] = [];
  const sources: ReleaseRecord[] = [];
  for (const workload of workloads) {
    const recorded = workload.revision === undefined ? earlierRecordOf(history, workload) : undefined;
    const template = recorded === undefined ? await revisionTemplate(session, workload) : templateIn(recorded, workload);
    changed.push(entryOf(workload, withTemplate(snapshotOf(workload, workload.live), template)));
    sources.push(
      ...history.records
        .filter((record) => record.result === 'good' && equalJson(templateIn(record, workload), template))
        .slice(-1),
    );
  }

  const [record] = sources.sort((a, b) => positionOf(a) - positionOf(b));
  const entries = withoutRepeats([...changed, ...entriesOf(members.objects)]);
  const failed = history.newest?.result === 'good' ? undefined : history.newest;
  return { title: `the return of ${namesOf(session, workloads)}`, entries, record, isWhole: false, failed, named: workloads };
}

function templateIn({ objects }: ReleaseRecord, workload: Live): unknown {
  return fieldAt(contentOf(findSame(objects, workload)), 'spec', 'template');
}

/** @returns undefined if the records do not know the workload */
function earlierRecordOf({ records, newest }: History, workload: Live): ReleaseRecord | undefined {
  const good = records.filter((record) => record.result === 'good' && templateIn(record, workload) !== undefined);
  const current = good.at(-1);
  if (current === undefined || newest?.result !== 'good') return current;

  const earlier = good.findLast((record) => !equalJson(templateIn(record, workload), templateIn(current, workload)));
  // The revision before the current one would be a withdrawn or failed release.
  const hasOthers = records.some((record) => record.result !== 'good');
  if (earlier === undefined && hasOthers)
    throw new ConfigError(
      `${workload.type.kind.toLowerCase()}/${workload.name} has no earlier good release to go back to; "flotilla releases" lists them`,
    );
  return earlier;
}

/** The template of the revision that the user has named, or else of the previous one. */
async function revisionTemplate(session: Session, workload: NamedWorkload & Live): Promise<unknown> {
  const name = nameIn(session.home, workload);
  const revisions = await listRevisions(session, workload, workload.live);
  if (revisions === undefined) throw new ConfigError(`you may not list the revisions of ${name}`);

  const wanted = workload.revision;
  const revision =
    wanted === undefined ? revisions.at(-2) : revisions.find(({ id, number }) => id === wanted || String(number) === wanted);
  if (revision === undefined)
    throw new ConfigError(
      `${name} has no ${wanted === undefined ? 'earlier revision' : `revision ${wanted}`}; deploy the earlier files instead`,
    );
  return revision.template;
}

async function goTo(
  session: Locked,
  history: History,
  members: Members,
  destination: Destination,
  options: RollbackOptions,
  startMs: number,
): Promise<boolean> {
  const { application } = history;
  const { title, entries, record, isWhole, failed, named = [] } = destination;
  const existing = await outlasting(session, () => readAll(session, entries));
  const liveOf = (entry: Entry) => findSame(existing, entry)?.live;

  const isOwn = (entry: Entry) => liveOf(entry) === undefined || belongsTo(liveOf(entry), application);
  const isAllowed = (entry: Entry) => entry.content !== 'withheld' && (isOwn(entry) || findSame(named, entry) !== undefined);
  const snapshots = snapshotsOf(entries.filter(isAllowed), (entry) => (isOwn(entry) ? markOf(application) : undefined), title);
  const wanted = snapshots.map((one) => (options.secrets === 'keep' ? withCurrentKeys(one, findSame(existing, one)?.live) : one));

  // An unsigned record cannot show that an object was not part of its release.
  const source = failed ?? record;
  const isTrusted = source !== undefined && history.isSigned(source);
  const later = members.objects.filter((object) => isRestorable(object) && findSame(entries, object) === undefined);
  const candidates = later.filter((object) => isTrusted || isOrdinary(object, application.namespace));
  const sorted = await outlasting(session, () => sortLeftovers(session, candidates, wanted));
  const stillKept = members.kept
    .filter((object) => findSame(wanted, object) === undefined)
    .map((object) => ({ ...object, reason: '' }));
  const plan = await outlasting(session, () =>
    planRelease(session, wanted, { application, isWhole: false, removed: sorted.removable }),
  );

  const rows = [
    ...sorted.removable.map((object): Row => ({ verb: 'remove', object, details: 'came with a later release' })),
    ...sorted.protected.map(
      (object): Row => ({ verb: 'keep', object, details: `came with a later release, but ${object.reason}` }),
    ),
  ];
  const untouched = [
    ...entries.filter((entry) => isRestorable(entry) && !isAllowed(entry)),
    ...later.filter((object) => !candidates.includes(object)),
  ];
  const warnings = [...history.warnings, ...plan.warnings];
  if (untouched.length > 0)
    warnings.push(
      `these stay as they are, because they have left the application, or because no administrator has signed their record: ${namesOf(session, untouched)}`,
    );
  for (const line of renderPlan(
    session.home,
    { ...plan, warnings, unchecked: [...session.unlocked, ...plan.unchecked] },
    { title, rows },
  ))
    session.print(line);

  const hasWork = rows.length > 0 || plan.steps.some(({ action }) => action !== 'keep');
  if (!hasWork && failed !== undefined)
    session.print(`Release ${failed.number} failed, and is put back. To go further back, pass a release's number to --rollback.`);
  if (options.isDryRun) return true;
  if (options.secrets === undefined) refuseChangedKeys(session, plan.steps, failed);

  const change = {
    history,
    steps: plan.steps,
    leftovers: { removable: sorted.removable, protected: [...sorted.protected, ...stillKept] },
    disowned: [],
    others: members.objects.filter((object) => findSame([...wanted, ...candidates], object) === undefined),
    origin: 'rollback',
    returnsTo: isWhole && record !== undefined ? positionOf(record) : undefined,
    withdrawsAfter: record && positionOf(record),
    commit: isWhole ? record?.commit : undefined,
    imageSources: history.newest?.imageSources ?? {},
    isRecorded: hasWork || failed === undefined,
  } as const;
  // The way back from this return would be the failed release.
  const hasSucceeded = await carryOut(
    session,
    change,
    { ...options, keepsFailed: options.keepsFailed || failed !== undefined },
    startMs,
  );
  if (hasSucceeded && !hasWork && failed !== undefined && isPending(failed)) {
    history.add({ ...failed, result: 'undone' });
    await tryToStore(session, history);
  }
  return hasSucceeded;
}

/** Keeps a Secret's values, and adds only the keys that it has lost, which the earlier pods may need. */
function withCurrentKeys(wanted: Wanted, live: KubernetesObject | undefined): Wanted {
  if (kindOf(wanted) !== 'Secret' || live === undefined) return wanted;

  const object = withField(wanted.object, ['data'], { ...recordAt(wanted.object, 'data'), ...recordAt(live, 'data') });
  const key = annotationOf(live, checksumKeyAnnotation);
  return { ...wanted, object: key === undefined ? object : withAnnotation(object, checksumKeyAnnotation, key) };
}

/**
 * An earlier password may have been rotated since, in the database or at a provider.
 * @param failed a release whose own values are put back without a question
 * @throws ConfigError
 */
function refuseChangedKeys(session: Session, steps: readonly Step[], failed: ReleaseRecord | undefined): void {
  const lines = steps.flatMap((step) => {
    if (kindOf(step) !== 'Secret' || !step.changesData) return [];
    const [now, then, ofFailed] = [step.live, step.result, contentOf(findSame(failed?.objects ?? [], step))].map((one) =>
      recordAt(one, 'data'),
    );
    const keys = Object.keys({ ...now, ...then }).filter(
      (key) => now?.[key] !== then?.[key] && (failed === undefined || now?.[key] !== ofFailed?.[key]),
    );
    return keys.length === 0 ? [] : `${nameIn(session.home, step)}: ${keys.join(', ')}`;
  });
  if (lines.length === 0) return;

  const advice =
    'A password may have been rotated since. Pass --secrets=keep to keep the current values, or --secrets=restore for the earlier ones';
  throw new ConfigError(['nothing was changed, because these keys of Secrets would change:', ...lines, advice].join('\n  '));
}
