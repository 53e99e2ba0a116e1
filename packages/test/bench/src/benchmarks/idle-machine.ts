import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreCodes } from '@flotilla/base';
import { TestMachines } from '@flotilla/e2e/harness/machines.js';
import type { Command } from 'commander';
import { roundsOption } from '../options.js';
import { managed } from '../support/cleanup.js';
import { benchmark } from './harness/benchmark.js';
import { baselineOption, bundlesOf } from './harness/builds.js';
import { exitedChildrenCpuMs, pssBytes, threadsCpuMs } from './harness/process-usage.js';
import type { Report } from './harness/report.js';
import type { Figures } from './harness/rounds.js';
import { mebibyte } from './harness/units.js';

interface Flags {
  readonly rounds: number;
  readonly baseline?: string;
}

export const benchIdleMachine: Command = benchmark('idle-machine', measure)
  .description('CPU time and memory of an idle machine from "init --schedulable"; requires root')
  .addOption(baselineOption())
  .addOption(roundsOption());

/** Time for startup work to finish and its garbage to be collected. */
const settleMs = 75_000;
const roundMs = 60_000;

/** The machines run at the same time, so each round compares the same minute. */
async function measure({ rounds, baseline }: Flags, report: Report): Promise<void> {
  const bundles = Object.entries(bundlesOf(baseline));
  const machines = await managed(TestMachines.start(...bundles.map(([name]) => name)), (started) => started.end());
  // A checkout's default state directory is inside it, and may be that of its local cluster.
  const init = ['init', '--schedulable', '--cri-socket=builtin://', '--state-dir=/var/lib/flotilla'];
  for (const [name, bundle] of bundles) await machines.output(name, process.execPath, bundle, ...init);
  await sleep(settleMs);
  const results = await Promise.all(
    bundles.map(async ([name]) => {
      const figures: Figures[] = [];
      while (figures.length < rounds) figures.push(await measureRound(machines.pid(name)));
      return figures;
    }),
  );
  report.addResults(
    bundles.map(([name]) => name),
    results,
  );
}

async function measureRound(firstPid: number): Promise<Figures> {
  const cpuMs = (pid: number) => threadsCpuMs(pid) + exitedChildrenCpuMs(pid);
  const before = daemonsOf(firstPid).map((daemon) => ({ ...daemon, ms: cpuMs(daemon.pid) }));
  await sleep(roundMs);
  const shares = before.map(({ name, pid, ms }) => [`${name}, % of a core`, (100 * (cpuMs(pid) - ms)) / roundMs] as const);
  return {
    'CPU, % of a core': shares.reduce((sum, [, share]) => sum + share, 0),
    'PSS, MiB': before.reduce((sum, { pid }) => sum + pssBytes(pid), 0) / mebibyte,
    ...Object.fromEntries(shares),
  };
}

/** Flotilla's processes in the PID namespace of a machine, by subcommand. */
function daemonsOf(firstPid: number): readonly { readonly name: string; readonly pid: number }[] {
  const namespaceOf = (pid: string | number) => readlinkSync(`/proc/${pid}/ns/pid`);
  return readdirSync('/proc').flatMap((pid) => {
    try {
      if (!/^\d+$/.test(pid)) return [];
      const name = /^[^\0]*node\0.*main\.js\0([^\0]+)/s.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.[1];
      return name === undefined || namespaceOf(pid) !== namespaceOf(firstPid) ? [] : [{ name, pid: Number(pid) }];
    } catch (error) {
      ignoreCodes('ENOENT', 'ESRCH')(error); // the process has exited
      return [];
    }
  });
}
