import type { Persisted } from '@flotilla/api';
import { isJob, isWorkload, nameIn } from '../objects.js';
import type { Step } from '../plan/step.js';
import type { Session } from '../session.js';
import { type Awaited, waitUntilReady } from '../wait/wait.js';
import { deleteJob, finishEarlierRun, updateEndedJob, write } from './write.js';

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
  const record = async (step: Step): Promise<void> => {
    written.push(step);
    await afterWrite(step);
  };

  const apply = async (step: Step): Promise<Persisted> => {
    const stored = await write(session, step);
    await record(step);
    return stored;
  };

  const runJob = async (step: Step) => {
    const { live } = step;
    if (live !== undefined) {
      const runsAgain = await finishEarlierRun(session, step, live, written.length > 0);
      if (!runsAgain) {
        if (step.changesOutsideTemplate && (await updateEndedJob(session, step))) await record(step);
        return;
      }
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
