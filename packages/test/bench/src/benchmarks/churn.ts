import { setTimeout as sleep } from 'node:timers/promises';
import { TestCluster } from '@flotilla/e2e/harness/cluster.js';
import { parseInteger } from '@flotilla/process';
import { Command } from 'commander';
import { clusterUsage } from './measuring/cluster-usage.js';
import type { Figures } from './measuring/rounds.js';
import { mebibyte } from './measuring/units.js';
import { PodTimer } from './node/pod-timer.js';

const podsPerRound = 40;
const minuteMs = 60_000;

/**
 * Measures the cluster's memory before and after pod churn, as proportional set size (PSS), so that shared
 * pages count once.
 */
export const benchChurn: Command = new Command('churn')
  .description(`The default cluster's memory before and after creating and deleting pods, and after a rest`)
  .argument('[rounds]', `rounds of ${podsPerRound} pods`, (text) => parseInteger(text, { min: 1 }), 61)
  .argument('[minutes]', 'duration of the rest', (text) => parseInteger(text, { min: 0 }), 10)
  .action(measure);

async function measure(rounds: number, restMinutes: number): Promise<void> {
  const cluster = await TestCluster.start({ hosts: 'namespaces', dashboard: true });
  try {
    const timer = new PodTimer(await cluster.client());
    await timer.start();
    await sleep(minuteMs);
    const moments = [['at the start', sizes(cluster.stateDir)]] as [string, ReadonlyMap<string, number>][];
    for (let round = 0; round < rounds; round++) await timer.run(podsPerRound);
    moments.push([`after ${rounds} rounds of ${podsPerRound} pods`, sizes(cluster.stateDir)]);
    await sleep(restMinutes * minuteMs);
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

/** Measures the default cluster's memory 30 s after 600 pods were created and deleted. */
export async function measureMemory(): Promise<Figures> {
  const cluster = await TestCluster.start({ hosts: 'namespaces', dashboard: true });
  try {
    const timer = new PodTimer(await cluster.client());
    await timer.start();
    for (let pods = 0; pods < 600; pods += podsPerRound) await timer.run(podsPerRound);
    timer.stop();
    await sleep(minuteMs / 2);
    const found = sizes(cluster.stateDir);
    const components = [...found].map(([name, bytes]) => [`PSS of ${name}, MiB`, bytes / mebibyte]);
    return { 'PSS, MiB': Number(total([...found.values()])), ...Object.fromEntries(components) };
  } finally {
    await cluster.wipe();
  }
}

/** The proportional set size (PSS) of each component, in bytes. */
function sizes(stateDir: string): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const { name, pssBytes } of clusterUsage(stateDir).values()) {
    const [component = ''] = name.split(' ');
    found.set(component, (found.get(component) ?? 0) + pssBytes);
  }
  return found;
}

function total(bytes: readonly number[]): string {
  return (bytes.reduce((sum, size) => sum + size, 0) / mebibyte).toFixed(0);
}
