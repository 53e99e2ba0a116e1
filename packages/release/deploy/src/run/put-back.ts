/** Undoes a release that has failed. */

import type { Persisted } from '@flotilla/api';
import {
  type Application,
  belongsTo,
  contentOf,
  type Entry,
  findSame,
  isRestorable,
  isWorkload,
  type Live,
  markOf,
  type Named,
  outlasting,
  readAll,
  type Session,
} from '@flotilla/records';
import { isEntry, workloadsBehind } from '../plan/entries.ts';
import { type Protected, sortLeftovers } from '../plan/leftovers.ts';
import { inReleaseOrder } from '../plan/order.ts';
import { newChecks, planSteps } from '../plan/plan.ts';
import { losesProtection } from '../plan/site-protection.ts';
import { changesObject, type Step, type Wanted } from '../plan/step.ts';
import { awaitSite } from '../site/site.ts';
import { withEarlierAccess } from './earlier-access.ts';
import { causeLines } from './failure.ts';
import { markHeld } from './held-workloads.ts';
import { finishSteps, runSteps } from './run-steps.ts';

interface Undoing {
  readonly application: Application;
  /** The versions to go back to. */
  readonly before: readonly Entry[];
  /** The objects that this command has written. Any other must belong to the application, because only a record names it. */
  readonly touched: readonly Named[];
  /** The release's steps. The site is checked through their Ingresses and Services. */
  readonly steps: readonly Step[];
  readonly answered: readonly string[];
  /** See `createdSinceGood`. */
  readonly created: readonly string[];
  /** When the first change that is undone began. */
  readonly failedSinceMs: number | undefined;
}

export interface Undone {
  readonly restored: readonly Named[];
  /** What the release had created. */
  readonly removed: readonly Named[];
  /** Workloads that keep running on their claims. */
  readonly held: readonly Named[];
  /** What still differs from the last good release, including `held`. */
  readonly remaining: readonly Entry[];
  /** What the release has created, and may not be removed. */
  readonly kept: readonly Protected[];
  /** What went wrong. */
  readonly problems: readonly string[];
}

export function snapshotsOf(
  entries: readonly Entry[],
  markFor: (entry: Entry) => string | undefined,
  source: string,
): readonly Wanted[] {
  const wanted = entries.filter(isRestorable).flatMap((entry) => {
    const { type, name, namespace } = entry;
    const object = contentOf(entry);
    return object === undefined ? [] : { type, name, namespace, object, source, isSnapshot: true, mark: markFor(entry) };
  });
  return inReleaseOrder(wanted);
}

/** Puts back as much as it can, and waits for the result. It throws only if it is interrupted, or cannot read the cluster. */
export async function putBack(session: Session, undoing: Undoing): Promise<Undone> {
  const { application, before, touched, steps, answered, failedSinceMs } = undoing;
  const existing = await outlasting(session, () => readAll(session, before));
  const isOurs = (entry: Named) => {
    const live = findSame(existing, entry)?.live;
    return live === undefined || findSame(touched, entry) !== undefined || belongsTo(live, application);
  };
  const own = await outlasting(session, () => markHeld(session, before.filter(isOurs), existing, undoing.created));
  const held = own.filter((entry) => entry.isHeld && isWorkload(entry));
  const returning = own.filter(({ isHeld }) => !isHeld);
  const remaining = own.filter((entry) => entry.isHeld || entry.content === 'withheld');

  const markFor = (entry: Entry) => (findSame(existing, entry) === undefined ? markOf(application) : undefined);
  const wanted = snapshotsOf(returning, markFor, 'the earlier version').map((one) => ({ ...one, failedSinceMs }));
  const created = existing.filter((object) => findSame(returning, object)?.content === 'absent');
  const { steps: planned, rejected } = await outlasting(session, () => planSteps(newChecks(session, wanted), false));
  const problems = [...rejected.values()];
  const restoring = planned.filter((step) => !rejected.has(step));

  // A workload that keeps running keeps what it can reach, and the protection of its site.
  const open = held.length === 0 ? [] : restoring.filter((step) => losesProtection(step) || withEarlierAccess(step, restoring));
  const staying = [...open, ...(open.some(losesProtection) ? neededByProtection(created) : [])];
  remaining.push(...returning.flatMap((entry) => (findSame(staying, entry) ? { ...entry, isHeld: true } : [])));
  const leaving = created.filter((object) => findSame(staying, object) === undefined);
  const leftovers = await outlasting(session, () => sortLeftovers(session, leaving, wanted));

  const written = new Map<Step, Persisted>();
  const removed: Live[] = [];
  const attempt = async (work: () => Promise<unknown>) => {
    try {
      await work();
    } catch (error) {
      if (session.signal.aborted || error instanceof TypeError) throw error;
      problems.push(causeLines(session, error).join('\n'));
    }
  };

  // A workload that the release has not changed may be broken for its own reasons, and is not waited for.
  await attempt(() => runSteps(session, restoring.filter(changesObject), { written, replacesBrokenPods: true }));
  const narrowed = held.length === 0 ? restoring : [];
  if (problems.length === 0) await attempt(() => finishSteps(session, narrowed, leftovers.removable, { written, removed }));
  const unchanged = steps.filter((step) => step.live !== undefined && findSame(before, step) === undefined);
  const hasChanged = written.size > 0 || removed.length > 0;
  if (problems.length === 0 && held.length === 0 && hasChanged)
    await attempt(() => awaitSite(session, [...restoring, ...unchanged], answered));

  const restored = [...written.keys()];
  return { restored, removed, held, remaining: problems.length > 0 ? own : remaining, kept: leftovers.protected, problems };
}

/**
 * An Ingress that stays may need a new Secret, or a new login service with its page and whatever that uses. No object tells the last,
 * so everything stays except a new way to the earlier workloads.
 */
function neededByProtection(created: readonly Live[]): readonly Named[] {
  const versions = created.filter(isRestorable).map((one) => ({ ...one, object: one.live }));
  return versions.filter((one) => !isEntry(one) || workloadsBehind(one, versions).length > 0);
}
