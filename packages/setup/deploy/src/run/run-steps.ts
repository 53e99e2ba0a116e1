import type { Persisted } from '@flotilla/api';
import { fieldAt, isJob, isWorkload, nameIn } from '../objects.js';
import type { Step } from '../plan/step.js';
import type { Session } from '../session.js';
import { type Awaited, waitUntilReady } from '../wait/wait.js';
import { deleteJob, finishEarlierRun, write } from './write.js';

/**
 * Carries out the steps in order, and waits for all workloads.
 * @param written receives the steps that have changed something
 * @param afterWrite is called for each object that was written
 * @throws NotReadyError, StatusError or ConfigError
 */
export async function runSteps(
  session: Session,
  steps: readonly Step[],
  written: Step[],
  afterWrite: (step: Step) => Promise<void>,
): Promise<void> {
  const apply = async (step: Step): Promise<Persisted> => {
    const stored = await write(session, step);
    written.push(step);
    await afterWrite(step);
    return stored;
  };

  const runJob = async (step: Step) => {
    const { live } = step;
    if (live !== undefined) {
      const runsAgain = await finishEarlierRun(session, step, live, written.length > 0);
      // A Job with a time to live may be gone by now, and an apply would create it and so run it again.
      const mayBeGone = fieldAt(live, 'spec', 'ttlSecondsAfterFinished') !== undefined;
      if (!runsAgain && step.changesOutsideTemplate && !mayBeGone) await apply(step);
      if (!runsAgain) return;
      await deleteJob(session, step, live);
    }
    const stored = await apply(step);
    await waitUntilReady(session, [{ ...step, stored, hasNewPods: true }], true);
  };

  let workloads: Awaited[] = [];
  for (const step of steps) {
    if (isJob(step) && ['create', 'replace', 'await'].includes(step.action)) {
      await waitUntilReady(session, workloads, written.length > 0);
      workloads = workloads.map((workload) => ({ ...workload, hasNewPods: false }));
      await runJob(step);
      continue;
    }

    const stored = step.action === 'keep' ? step.live : await apply(step);
    const hasNewPods = isWorkload(step) && (step.action === 'create' || step.changesTemplate);
    if (isWorkload(step) && stored !== undefined) workloads.push({ ...step, stored, hasNewPods });
    if (step.action !== 'keep' && !hasNewPods)
      session.print(`${nameIn(session.home, step)} ${step.action === 'create' ? 'created' : 'updated'}`);
  }
  await waitUntilReady(session, workloads, written.length > 0);
}
