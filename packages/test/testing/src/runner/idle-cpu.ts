import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const sampleMs = 1_000;
const idleCoresMin = 0.3;

/** Watches the machine for a second, and returns whether it had CPU time to spare. */
export async function hasIdleCpu(): Promise<boolean> {
  const beforeMs = idleMs();
  await sleep(sampleMs);
  return idleMs() - beforeMs >= idleCoresMin * sampleMs;
}

function idleMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.idle, 0);
}
