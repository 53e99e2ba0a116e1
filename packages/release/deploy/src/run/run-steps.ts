import type { Persisted } from '@flotilla/api';
import { sleep } from '@flotilla/base';
import { findSame, isJob, isWorkload, kindOf, type Live, nameIn, outlasting, type Session, shortName } from '@flotilla/records';
import { withEarlierStrategy } from '../plan/earlier-strategy.ts';
import { surroundingsOf, workloadsBehind } from '../plan/entries.ts';
import { namesHosts } from '../plan/foreign-hosts.ts';
import { statedPrerequisites } from '../plan/prerequisites.ts';
import { awaitedLoginOf, gainsProtection, losesProtection } from '../plan/site-protection.ts';
import type { Step } from '../plan/step.ts';
import { type Awaited, waitUntilReady } from '../wait/wait.ts';
import { deleteBlockingPods } from './blocking-pods.ts';
import { awaitDrainingPods, withEarlierAccess } from './earlier-access.ts';
import { deleteObject, finishEarlierRun, updateEndedJob, waitForObject, write } from './write.ts';

/** The gateway reports half a second after a change whether it serves a host. Until then, its events are about the earlier one. */
const gatewayReportMs = 1_500;

export interface Progress {
  /** Receives the steps that have changed something, each with the object as it was stored. */
  readonly written: Map<Step, Persisted>;
  /** Whether the running pods are known to be broken, so that nothing is lost by deleting them. */
  readonly replacesBrokenPods: boolean;
  /** Called after a Namespace was written. */
  onNamespace?(name: string): Promise<void>;
}

/**
 * Carries out the steps in order, and waits for all workloads. It withdraws no access and no protection; `finishSteps` does.
 * @throws NotReadyError, StatusError or ConfigError
 */
export async function runSteps(
  session: Session,
  steps: readonly Step[],
  { written, replacesBrokenPods, onNamespace }: Progress,
): Promise<void> {
  const { clock } = session.client;
  let workloads: Awaited[] = [];
  const awaitEarlier = async (awaited: readonly Awaited[]) => {
    await waitUntilReady(session, awaited, written.size > 0);
    const ready = awaited.filter(({ needsOnlyStart }) => !needsOnlyStart);
    workloads = workloads.map((workload) => (findSame(ready, workload) ? { ...workload, hasNewPods: false } : workload));
  };

  let reportedMs = 0;
  const apply = async (step: Step): Promise<Persisted> => {
    const login = awaitedLoginOf(step, steps);
    if (login !== undefined)
      await awaitEarlier(workloads.filter((one) => workloadsBehind(login, [{ ...one, object: one.stored }]).length > 0));

    const stored = await write(session, withEarlierAccess(step, steps) ?? withEarlierStrategy(step) ?? step);
    written.set(step, stored);
    if (namesHosts(step)) reportedMs = clock.monotonicMs() + gatewayReportMs;
    if (kindOf(step) === 'Namespace') await onNamespace?.(step.name);
    return stored;
  };

  const runJob = async (step: Step) => {
    const { live } = step;
    if (live !== undefined) {
      const runsAgain = await finishEarlierRun(session, step, live, written.size > 0);
      if (!runsAgain) {
        const updated = step.changesOutsideTemplate ? await updateEndedJob(session, step) : undefined;
        if (updated !== undefined) written.set(step, updated);
        return;
      }
      await deleteObject(session, { ...step, live });
    }
    const stored = await apply(step);
    await waitUntilReady(session, [{ ...step, stored, hasNewPods: true }], true);
  };

  const protectSitesOf = async (workload: Step) => {
    const gaining = steps.filter(gainsProtection);
    if (gaining.length === 0) return;

    const { services } = await outlasting(session, () => surroundingsOf(session, steps));
    const ingresses = gaining.filter((step) =>
      workloadsBehind({ ...step, object: step.live ?? step.object }, [...steps, ...services]).includes(workload),
    );
    for (const step of ingresses.filter((one) => !written.has(one))) {
      await apply(step);
      session.print(`${nameIn(session.home, step)} updated`);
    }
    if (ingresses.length > 0) await sleep(clock, gatewayReportMs, session.signal);
  };

  for (const step of steps.filter((one) => !losesProtection(one))) {
    if (written.has(step)) continue;
    const runs = isJob(step) && ['create', 'replace', 'await'].includes(step.action);
    const stated = awaitedBy(step, workloads);
    if (runs || step.action !== 'keep') await awaitEarlier(stated ?? (runs ? workloads : []));
    if (runs) {
      await runJob(step);
      continue;
    }

    const hasNewPods = isWorkload(step) && (step.action === 'create' || step.changesTemplate);
    if (hasNewPods) await protectSitesOf(step);
    const stored = step.action === 'keep' ? step.live : await apply(step);
    if (isWorkload(step) && stored !== undefined) {
      const workload = { ...step, stored, hasNewPods };
      workloads.push(workload);
      // An interruption may have come between the new template and this deletion.
      if (step.changesTemplate || replacesBrokenPods)
        await outlasting(session, () => deleteBlockingPods(session, workload, replacesBrokenPods));
    }
    if (step.action !== 'keep' && !hasNewPods)
      session.print(`${nameIn(session.home, step)} ${step.action === 'create' ? 'created' : 'updated'}`);
  }
  await waitUntilReady(session, workloads, written.size > 0);
  if (reportedMs > clock.monotonicMs()) await sleep(clock, reportedMs - clock.monotonicMs(), session.signal);
}

/** Those of the earlier workloads that a step names. The earlier Jobs have ended anyway. */
function awaitedBy(step: Step, earlier: readonly Awaited[]): readonly Awaited[] | undefined {
  return statedPrerequisites(step)?.flatMap(({ name, needsOnlyStart }) => {
    const workload = earlier.find((other) => other.namespace === step.namespace && shortName(other) === name);
    if (workload === undefined) return [];
    return needsOnlyStart ? { ...workload, needsOnlyStart, hasNewPods: false } : { ...workload, needsHealth: !step.isSnapshot };
  });
}

/** Removes the leftovers and withdraws names, access and protections, each only when the pods that may need it have stopped. */
export async function finishSteps(
  session: Session,
  steps: readonly Step[],
  leftovers: readonly Live[],
  { written, removed }: Pick<Progress, 'written'> & { readonly removed: Live[] },
): Promise<void> {
  const narrowing = steps.filter((step) => withEarlierAccess(step, steps) !== undefined);
  const givesAccess = (object: Live) => ['Service', 'NetworkPolicy.networking.k8s.io'].includes(kindOf(object));
  const opening = steps.filter(losesProtection);
  if (narrowing.length + opening.length > 0 || leftovers.some(givesAccess)) await awaitDrainingPods(session, steps);

  for (const step of opening) {
    written.set(step, await write(session, step));
    session.print(`${nameIn(session.home, step)} updated`);
  }
  // A gateway closes a site whose Secret or login service it still needs.
  if (opening.length > 0) await sleep(session.client.clock, gatewayReportMs, session.signal);

  await removeObjects(session, leftovers, removed);
  for (const step of [...narrowing, ...steps.filter(withEarlierStrategy)]) written.set(step, await write(session, step));
}

/** @param removed receives each object as soon as its deletion begins */
export async function removeObjects(session: Session, objects: readonly Live[], removed: Live[] = []): Promise<void> {
  for (const object of objects) {
    removed.push(object);
    await deleteObject(session, object);
    session.print(`${nameIn(session.home, object)} removed`);
  }
}

/**
 * Waits for the workloads that an interrupted release has begun to remove.
 * @returns whether there were any, so that what was read before is outdated
 */
export async function awaitRemovals(session: Session, objects: readonly Live[]): Promise<boolean> {
  const leaving = objects.filter((object) => isWorkload(object) && object.live.metadata.deletionTimestamp !== undefined);
  for (const object of leaving) {
    session.print(`${nameIn(session.home, object)}: waiting until it is deleted`);
    await waitForObject(session, object, 'to be deleted', (live) => live?.metadata.uid !== object.live.metadata.uid);
  }
  return leaving.length > 0;
}
