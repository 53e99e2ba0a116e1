import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, randomInt, seededRandom } from '@flotilla/base';
import { interruptionLimitMs, podClientObjects } from '../harness/pod-client.ts';
import { type Check, deniedPackets, duplicateIdentities, leaks, lostWrites, notConverged } from './checks.ts';
import { Diagnosis } from './diagnosis.ts';
import { faultSequence } from './faults.ts';
import { clientsFailing, describeInterruptions, longInterruptions } from './interruptions.ts';
import { namespace, soakObjects } from './objects.ts';
import { nodes } from './soak-cluster.ts';
import type { Workload } from './workload.ts';

/**
 * How long the cluster may take to converge. The backoff of an evicted pod lasts up to five minutes, and
 * that of a DaemonSet whose pods a node rejected can add as much.
 */
const convergenceMs = 12 * 60_000;
/**
 * How long cleanup may take before leftovers count as leaks. It allows for kubelets collecting garbage only
 * once a minute.
 */
const cleanupMs = 3 * 60_000;
const pollMs = 2_000;

/**
 * Repeats a check until it passes or `withinMs` elapses.
 * @returns the violations that remain at the deadline
 */
async function settle(check: Check, workload: Workload, withinMs: number): Promise<readonly string[]> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    const problems = await check(workload).catch((error: unknown) => [`${check.name} failed: ${errorMessage(error)}`]);
    if (problems.length === 0 || performance.now() >= deadlineMs) return problems;
    await sleep(pollMs);
  }
}

async function converge(workload: Workload): Promise<readonly string[]> {
  const problems = await settle(notConverged, workload, convergenceMs);
  return problems.length > 0 ? problems : settle(clientsFailing, workload, cleanupMs);
}

/**
 * Runs the workload under faults, waits for convergence, and checks the evidence.
 * @param limitMs how long a fault may interrupt the client pods. With another than the default, `why` has no time limits
 * @returns the violations
 */
export async function soak(
  workload: Workload,
  seed: number,
  minutes: number,
  log: (line: string) => void,
  limitMs = interruptionLimitMs,
): Promise<readonly string[]> {
  const { cluster } = workload;
  await cluster.apply([...soakObjects(cluster.witness), ...podClientObjects(namespace, nodes, cluster.witness)]);
  const atStart = await converge(workload);
  if (atStart.length > 0) return atStart;

  const random = seededRandom(seed);
  // Count planned fault durations instead of elapsed time, so that a seed injects the same faults on a slow machine.
  let remainingSeconds = minutes * 60;
  const diagnosis = new Diagnosis(cluster);
  workload.start();
  try {
    for (const fault of faultSequence(random)) {
      if (remainingSeconds <= 0) break;
      const gapSeconds = randomInt(random, 3, 15);
      remainingSeconds -= fault.seconds + gapSeconds;
      await workload.change();
      log(fault.seconds === 0 ? fault.description : `${fault.description} for ${fault.seconds} s`);
      const startedMs = Date.now();
      await fault.inject(cluster);
      const injectedMs = Date.now();
      await diagnosis.during(fault);
      await fault.undo?.(cluster);
      diagnosis.undone();
      workload.faults.push({ description: fault.description, hosts: fault.hosts, startedMs, injectedMs, undoneMs: Date.now() });
      await sleep(gapSeconds * 1_000);
    }
  } finally {
    await workload.stop();
  }

  log('waiting for convergence');
  const problems = [...(await converge(workload))];
  problems.push(...(await diagnosis.violations(limitMs === interruptionLimitMs)));
  for (const line of describeInterruptions(workload)) log(line);
  for (const check of [lostWrites, duplicateIdentities, deniedPackets, longInterruptions(limitMs)])
    problems.push(...(await settle(check, workload, 0)));
  return problems;
}

/**
 * Deletes the workload.
 * @returns what it leaves behind
 */
export async function cleanUp(workload: Workload): Promise<readonly string[]> {
  await workload.cluster.kubectl(['delete', 'namespace', namespace, '--wait=false', '--ignore-not-found']);
  return settle(leaks, workload, cleanupMs);
}
