import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, randomInt, seededRandom } from '@flotilla/base';
import { type Check, deniedPackets, duplicateIdentities, leaks, lostWrites, notConverged } from './checks.js';
import { faultSequence } from './faults.js';
import { namespace, soakObjects } from './objects.js';
import type { Workload } from './workload.js';

/** A node keeps its disk-pressure taint for five minutes, and the backoff of a DaemonSet whose pods it rejected can add as much. */
const convergenceMs = 12 * 60_000;
/** Kubelets collect garbage once a minute. */
const cleanupMs = 3 * 60_000;
const pollMs = 2_000;

/** @returns the violations that remain at the deadline */
async function settle(check: Check, workload: Workload, withinMs: number): Promise<readonly string[]> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    const problems = await check(workload).catch((error: unknown) => [`${check.name} failed: ${errorMessage(error)}`]);
    if (problems.length === 0 || performance.now() >= deadlineMs) return problems;
    await sleep(pollMs);
  }
}

/** Runs the workload under faults, waits for convergence, and checks the evidence. @returns the violations */
export async function soak(
  workload: Workload,
  seed: number,
  minutes: number,
  log: (line: string) => void,
): Promise<readonly string[]> {
  const { cluster } = workload;
  await cluster.apply(soakObjects(cluster.witness));
  const atStart = await settle(notConverged, workload, convergenceMs);
  if (atStart.length > 0) return atStart;
  const random = seededRandom(seed);
  // Counted from the plan, so that a seed injects the same faults on a slow machine.
  let remainingSeconds = minutes * 60;
  workload.start();
  try {
    for (const fault of faultSequence(random)) {
      if (remainingSeconds <= 0) break;
      const gapSeconds = randomInt(random, 3, 15);
      remainingSeconds -= fault.seconds + gapSeconds;
      await workload.change();
      log(fault.seconds === 0 ? fault.description : `${fault.description} for ${fault.seconds} s`);
      await fault.inject(cluster);
      await sleep(fault.seconds * 1_000);
      await fault.undo?.(cluster);
      await sleep(gapSeconds * 1_000);
    }
  } finally {
    await workload.stop();
  }
  log('waiting for convergence');
  const problems = [...(await settle(notConverged, workload, convergenceMs))];
  for (const check of [lostWrites, duplicateIdentities, deniedPackets]) problems.push(...(await settle(check, workload, 0)));
  return problems;
}

/** Deletes the workload. @returns what it leaves behind */
export async function cleanUp(workload: Workload): Promise<readonly string[]> {
  await workload.cluster.kubectl(['delete', 'namespace', namespace, '--wait=false', '--ignore-not-found']);
  return settle(leaks, workload, cleanupMs);
}
