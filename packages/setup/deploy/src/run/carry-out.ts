/** The path that a release and a rollback share: record, write, wait, remove, check the site, and put back after a failure. */

import type { KubernetesObject, Persisted } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { findSame, isJob, isRestorable, isWorkload, type Named, nameIn, withoutRepeats } from '../objects.js';
import { orderNote } from '../plan/job-order.js';
import { keptNames, type Leftovers } from '../plan/leftovers.js';
import { changesObject, type Step } from '../plan/step.js';
import { applicationOf, belongsTo, setApplication } from '../record/application.js';
import { entriesOf, imagesIn, withdrawAfter } from '../record/found.js';
import type { History } from '../record/history.js';
import { type Entry, entryOf, isPending, lastGood, type ReleaseRecord } from '../record/record.js';
import { snapshotOf } from '../record/snapshot.js';
import { isOutage, type Live, outlasting, type Session } from '../session.js';
import { answeringUrls, awaitSite, type Site } from '../site/site.js';
import { NotReadyError } from '../wait/problems.js';
import { causeLines, restartLines } from './failure.js';
import { namesOf, putBack } from './put-back.js';
import { removeObjects, runSteps } from './run-steps.js';
import type { Locked, SessionOptions } from './with-session.js';

export interface Change extends Pick<ReleaseRecord, 'origin' | 'returnsTo' | 'commit' | 'imageSources'> {
  readonly history: History;
  readonly steps: readonly Step[];
  readonly leftovers: Leftovers;
  /** Objects that leave the application, and stay in the cluster. */
  readonly disowned: readonly Live[];
  /** The application's objects that this change leaves alone. */
  readonly others: readonly Live[];
  /** On success, the good releases after this position are withdrawn. */
  readonly withdrawsAfter?: number | undefined;
  /** Whether it gets a record. One that changes nothing needs none. */
  readonly isRecorded: boolean;
}

export interface RunOptions extends SessionOptions {
  /** Leaves a failed release as it is. */
  readonly keepsFailed?: boolean | undefined;
}

interface Run {
  readonly session: Locked;
  readonly change: Change;
  readonly record: ReleaseRecord;
  readonly written: Map<Step, Persisted>;
  readonly removed: Live[];
  /** What earlier failed or interrupted releases have left to be put back. */
  readonly inherited: readonly Entry[];
}

/**
 * @returns whether it succeeded
 * @throws the signal's reason
 */
export async function carryOut(session: Locked, change: Change, options: RunOptions, startMs: number): Promise<boolean> {
  const { history, steps, leftovers, isRecorded } = change;
  const { newest } = history;
  const inherited = isPending(newest) ? (newest?.before ?? []) : [];
  const record = await outlasting(session, () => newRecord(session, change, inherited));
  const run: Run = { session, change, record, written: new Map(), removed: [], inherited };

  // It is stored before the first change, so that a later command can undo an interrupted one.
  const begin = () => history.store(session, isRecorded ? record : undefined);
  await begin();
  const hasWork = steps.some(({ action }) => action !== 'keep') || leftovers.removable.length > 0;
  if (hasWork) session.print('');

  let site: Site;
  try {
    const onNamespace = async (name: string) => {
      await session.lockCreated(name);
      await begin();
    };
    await runSteps(session, steps, {
      written: run.written,
      replacesBrokenPods: isPending(newest) || change.origin === 'rollback',
      onNamespace,
    });
    await removeLeftovers(session, change, run.removed);
    site = await awaitSite(session, steps, hasWork || isPending(newest) ? record.answered : undefined);
  } catch (error) {
    if (error instanceof TypeError) throw error;
    if (!options.signal.aborted) return fail(run, error, options);
    options.printError(
      [
        '\nInterrupted, and nothing was put back. Repeat the command to continue.',
        ...restartLines(session, [...run.written.keys()]),
      ].join('\n'),
    );
    throw error;
  }

  if (change.withdrawsAfter !== undefined) withdrawAfter(history, change.withdrawsAfter);
  const objects = entriesAfter(change, (step) => run.written.get(step) ?? step.live);
  const unrecorded = isRecorded
    ? await tryToStore(session, history, { ...record, result: 'good', objects, images: imagesIn(objects), before: undefined })
    : undefined;

  const seconds = Math.ceil((session.client.clock.monotonicMs() - startMs) / 1_000);
  if (hasWork || isPending(newest))
    session.print(`\n${change.origin === 'rollback' ? 'Rolled back' : 'Released'} in ${seconds}s.`);
  if (unrecorded !== undefined)
    session.print(`Not recorded, because ${unrecorded}. The next release that can write a record first records what it finds.`);
  printSite(session, site, restartLines(session, steps));
  return true;
}

export function printSite({ print }: Session, { warnings, unchecked, urls }: Site, notes: readonly string[] = []): void {
  for (const line of [
    ...warnings.map((text) => `Warning: ${text}`),
    ...unchecked.map((text) => `Not checked: ${text}`),
    ...notes,
    ...urls,
  ])
    print(line);
}

async function removeLeftovers(session: Session, { history, leftovers, disowned }: Change, removed: Live[]): Promise<void> {
  // A StatefulSet's claims join the application when the set leaves it, so that a later removal finds them.
  for (const object of leftovers.protected.filter(({ live }) => applicationOf(live) === undefined))
    await setApplication(session, object, history.application);
  await removeObjects(session, leftovers.removable, removed);
  for (const object of disowned) await setApplication(session, object, undefined);
}

/** @returns the reason, if the record could not be stored. That is no reason to undo what works. */
export function tryToStore(session: Session, history: History, record?: ReleaseRecord): Promise<string | undefined> {
  return history.store(session, record).catch((error: unknown) => {
    if (session.signal.aborted || error instanceof TypeError) throw error;
    return errorMessage(error);
  });
}

function entriesAfter(
  { steps, others, history }: Change,
  versionOf: (step: Step) => KubernetesObject | undefined,
): readonly Entry[] {
  const own = steps.filter(({ mark, live }) => mark !== undefined || belongsTo(live, history.application));
  return entriesOf([...own.map((step) => ({ ...step, live: versionOf(step) ?? step.object })), ...others]);
}

async function newRecord(session: Session, change: Change, inherited: readonly Entry[]): Promise<ReleaseRecord> {
  const { history, steps, leftovers, others, origin, returnsTo, commit, imageSources, isRecorded } = change;
  const { newest } = history;
  const existing = [
    ...steps.flatMap(({ live, ...step }) => (live === undefined ? [] : { ...step, live })),
    ...leftovers.removable,
    ...others,
  ];
  const [user, answering] = isRecorded ? await Promise.all([userName(session), answeringUrls(session, existing)]) : [];

  const changed = steps.filter((step) => changesObject(step) && isRestorable(step));
  const before = withoutRepeats([
    ...inherited,
    ...changed.map((step) => entryOf(step, step.live === undefined ? 'absent' : snapshotOf(step, step.live))),
    ...entriesOf(leftovers.removable.filter(isRestorable)),
  ]);
  // Without records, only the cluster shows that this is not the first release.
  const isFirst =
    newest === undefined ? !existing.some(isWorkload) : lastGood(history.records) === undefined && newest.before === undefined;

  const objects = entriesAfter(change, (step) => step.result);
  return {
    number: history.nextNumber,
    result: 'unfinished',
    origin,
    returnsTo,
    time: new Date(session.client.clock.wallMs()).toISOString(),
    user,
    commit,
    images: imagesIn([...objects, ...before]),
    imageSources,
    objects,
    kept: keptNames(leftovers.protected),
    before: isFirst ? undefined : before,
    answered: [...new Set([...(isPending(newest) ? (newest?.answered ?? []) : []), ...(answering ?? [])])],
  };
}

export async function userName({ client, signal }: Session): Promise<string | undefined> {
  const { status } = await client.request<{ readonly status?: { readonly userInfo?: { readonly username?: string } } }>({
    method: 'POST',
    path: '/apis/authentication.k8s.io/v1/selfsubjectreviews',
    body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
    signal,
  });
  return status?.userInfo?.username;
}

async function fail(run: Run, error: unknown, { printError, keepsFailed }: RunOptions): Promise<false> {
  const { session, change, record, written } = run;
  const { history, steps } = change;
  const say = (lines: readonly (string | undefined)[]) => {
    const text = lines.filter((line) => line !== undefined).join('\n');
    if (text !== '') printError(`\n${text}`);
  };

  const skipped = steps.filter((step) => changesObject(step) && !written.has(step));
  const failed = error instanceof NotReadyError ? findSame(steps, error.subject) : undefined;
  say([
    ...causeLines(session, error),
    failed &&
      orderNote(
        session.home,
        failed,
        skipped.filter((step) => step !== failed),
      ),
  ]);
  // Another release has the lock, or the cluster cannot be reached.
  if (session.signal.aborted || isOutage(error)) {
    say(['The result is unknown, and nothing was put back. Repeat the command to continue.']);
    return false;
  }

  // A write that has failed may still have been stored, so every step counts.
  const touched = [...steps, ...run.removed];
  const { before } = record;
  const hasChanges = written.size > 0 || run.removed.length > 0 || run.inherited.length > 0;
  const isUndone = before !== undefined && hasChanges && !keepsFailed;
  if (isUndone) session.print('\nPutting back what it changed.');
  const undone = isUndone
    ? await putBack(session, { application: history.application, before, touched, steps, answered: record.answered })
    : undefined;

  const remaining = hasChanges ? (undone?.remaining ?? before) : before && [];
  const kept = withoutRepeats([...record.kept, ...keptNames(undone?.kept ?? [])]);
  const result = remaining?.length === 0 ? 'undone' : 'failed';
  const isStored =
    change.isRecorded && (await tryToStore(session, history, { ...record, result, before: remaining, kept })) === undefined;

  const row = (label: string, text: string) => (text === '' ? undefined : `${`${label}:`.padEnd(16)}${text}`);
  const lasting = [...written.keys()].filter(
    (step) => (undone === undefined || !isRestorable(step)) && (step.action !== 'update' || !isJob(step)),
  );
  const stays = withoutRepeats<Named>([...lasting, ...(undone?.remaining ?? []), ...(undone?.kept ?? [])]);
  const { application } = history;
  const wayBack = isStored
    ? session.command('deploy', '-n', application.namespace, '--app', application.name, '--rollback')
    : 'deploy the earlier files';
  say(undone?.problems.length ? ['Putting it back has failed too.', ...undone.problems] : []);
  say([
    row('Not applied', namesOf(session, skipped)),
    row('Put back', namesOf(session, undone?.restored ?? [])),
    row(
      'Stays changed',
      stays
        .map((object) => (isJob(object) ? `whatever ${nameIn(session.home, object)} did` : nameIn(session.home, object)))
        .join(', '),
    ),
    ...(undone?.held ?? []).map(
      (object) =>
        `${nameIn(session.home, object)} keeps running, because its new version has started on its claim and may be converting the data.`,
    ),
    before === undefined && written.size > 0
      ? 'This is the first release, so there is nothing to go back to. Correct the files, and repeat the command.'
      : undefined,
    row('To go back', remaining?.length ? wayBack : ''),
    ...(undone === undefined ? restartLines(session, [...written.keys()]) : []),
  ]);
  return false;
}
