import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { matchingOption } from '../options.js';
import type { Programs } from '../servers/control-loops.js';
import { differencesOf } from './differences.js';
import { type Recording, runScenarios } from './run-scenarios.js';
import { scenarios } from './scenarios/index.js';

const command: Command = new Command('pnpm compare-controllers')
  .description(
    `Run the same scenarios twice against Flotilla's API server: with kube-controller-manager and kube-scheduler, then with Flotilla's. Prints how the resulting objects differ: "-" Kubernetes, "+" Flotilla.`,
  )
  .option('--controller-manager <path>', 'the stock kube-controller-manager')
  .option('--scheduler <path>', 'the stock kube-scheduler')
  .addOption(matchingOption(Object.keys(scenarios)))
  .option('--keep <directory>', 'save results and logs there; the next run reuses the results of Kubernetes');
const { only, keep, ...theirs } = command.parse().opts<Programs & { only: readonly string[]; keep?: string }>();
const print = (line: string) => void process.stdout.write(`${line}\n`);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1)); // exit handlers clean up

const chosen = Object.entries(scenarios).filter(([name]) => only.includes(name));
const folder = keep ?? mkdtempSync(join(tmpdir(), 'flotilla-comparison-'));
mkdirSync(folder, { recursive: true });
process.once('exit', () => {
  if (keep === undefined) rmSync(folder, { recursive: true, force: true });
});
const fileOf = (whose: string) => join(folder, `${whose}.json`);
const known = recorded(fileOf('theirs'));
const unknown = chosen.filter(([name]) => known[name] === undefined);
if (unknown.length > 0) {
  if (Object.keys(theirs).length === 0)
    command.error('error: nothing to compare with; pass --controller-manager and --scheduler');
  print('\nKubernetes:');
  Object.assign(known, await runScenarios(Object.fromEntries(unknown), theirs, join(folder, 'theirs'), print));
  writeFileSync(fileOf('theirs'), JSON.stringify(known));
}
print('\nFlotilla:');
const ours = await runScenarios(Object.fromEntries(chosen), {}, join(folder, 'ours'), print);
writeFileSync(fileOf('ours'), JSON.stringify(ours));
let differences = 0;
for (const [name] of chosen) differences += differencesOf(name, known[name] ?? {}, ours[name] ?? {}, print);
print(`\n${differences} differences`);
process.exitCode = differences === 0 ? 0 : 1;

function recorded(file: string): Record<string, Recording[string]> {
  if (!existsSync(file)) return {};
  // The cast is safe, because this program wrote the file.
  return JSON.parse(readFileSync(file, 'utf8')) as Record<string, Recording[string]>;
}
