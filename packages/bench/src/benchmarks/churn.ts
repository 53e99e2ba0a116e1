import { setTimeout as sleep } from 'node:timers/promises';
import { TestCluster } from '@flotilla/e2e/harness/cluster.js';
import { clusterUsage } from './measuring/cluster-usage.js';
import { PodTimer } from './node/pod-timer.js';

const podsPerRound = 40;
const minuteMs = 60_000;

/**
 * What the default cluster keeps in memory after busy times: before, right after so many rounds of 40 pods made and deleted, and ten minutes
 * later. Sizes are proportional, so that pages which processes share count once.
 * @param args the number of rounds, 61 by default, and the minutes of rest, 10 by default
 */
export async function benchChurn([rounds = '61', restMinutes = '10']: readonly string[]): Promise<void> {
  const cluster = await TestCluster.start({ hosts: 'namespaces' });
  try {
    const timer = new PodTimer(await cluster.client());
    await timer.start();
    await sleep(minuteMs);
    const moments = [['at the start', sizes(cluster.stateDir)]] as [string, ReadonlyMap<string, number>][];
    for (let round = 0; round < Number(rounds); round++) await timer.run(podsPerRound);
    moments.push([`after ${rounds} rounds of ${podsPerRound} pods`, sizes(cluster.stateDir)]);
    await sleep(Number(restMinutes) * minuteMs);
    moments.push([`${restMinutes} minutes later`, sizes(cluster.stateDir)]);
    timer.stop();
    const components = new Set(moments.flatMap(([, found]) => [...found.keys()]));
    for (const [moment, found] of moments) console.log(`${moment}: ${total([...found.values()])} MiB`);
    for (const component of [...components].sort()) {
      console.log(
        `${component.padEnd(24)} ${moments.map(([, found]) => total([found.get(component) ?? 0]).padStart(6)).join('')}`,
      );
    }
  } finally {
    await cluster.wipe();
  }
}

/** Proportional sizes in bytes by component. */
function sizes(stateDir: string): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const { name, pssBytes } of clusterUsage(stateDir).values()) {
    const [component = ''] = name.split(' ');
    found.set(component, (found.get(component) ?? 0) + pssBytes);
  }
  return found;
}

function total(bytes: readonly number[]): string {
  return (bytes.reduce((sum, size) => sum + size, 0) / 1_048_576).toFixed(0);
}
