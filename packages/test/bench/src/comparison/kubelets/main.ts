import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { whyNoContainerd } from '@flotilla/kubelet/testing';
import { Command } from 'commander';
import { matchingOption } from '../../options.js';
import { differencesOf } from '../differences.js';
import type { Recording } from '../run-scenarios.js';
import { Meant } from './on-purpose.js';
import { runInOwnMachine } from './own-machine.js';
import { plainPods } from './plain-pods.js';
import { podScenarios } from './scenarios/index.js';

const command: Command = new Command('pnpm compare-kubelets')
  .description(
    `Run the same pod scenarios twice against Flotilla's API server: with the stock kubelet and containerd, then with Flotilla's kubelet and built-in runtime. Prints how statuses, events and logs differ: "-" Kubernetes, "+" Flotilla. Requires root.`,
  )
  .option('--kubelet <path>', 'the stock kubelet')
  .addOption(matchingOption(Object.keys(podScenarios)))
  .option('--keep <directory>', 'save results and logs there; the next run reuses the results of Kubernetes');
const flags = command.parse().opts<{ kubelet?: string; only: readonly string[]; keep?: string }>();
const print = (line: string) => void process.stdout.write(`${line}\n`);
const chosen = flags.only;
const folder = resolve(flags.keep ?? mkdtempSync(join(tmpdir(), 'flotilla-comparison-')));
mkdirSync(folder, { recursive: true });
process.once('exit', () => {
  if (flags.keep === undefined) rmSync(folder, { recursive: true, force: true });
});

const record = join(folder, 'record.json');
const known = existsSync(record) ? read(record) : {};
const unknown = chosen.filter((name) => known[name] === undefined);
if (unknown.length > 0 && flags.kubelet === undefined) command.error('error: nothing to compare with; pass --kubelet');
const problem =
  unknown.length > 0 ? whyNoContainerd() : process.getuid?.() === 0 ? undefined : 'creating test machines requires root';
if (problem !== undefined) command.error(`error: ${problem}`);
if (unknown.length > 0) {
  print('\nKubernetes:');
  Object.assign(known, await runWith('theirs', resolve(flags.kubelet ?? ''), unknown));
  writeFileSync(record, JSON.stringify(known));
}
print('\nFlotilla:');
const ours = await runWith('ours', '', chosen);
let differences = 0;
let same = 0;
const meant = new Meant();
for (const name of chosen) {
  const count = differencesOf(name, plainPods(known[name] ?? {}), plainPods(ours[name] ?? {}), print, meant.has);
  differences += count;
  if (count === 0) same++;
}
if (meant.reasons.length > 0) print(`\non purpose:\n${meant.reasons.map((line) => `  ${line}`).join('\n')}`);
print(`\n${differences} differences; ${same} of ${chosen.length} scenarios are the same`);
process.exitCode = differences === 0 ? 0 : 1;

async function runWith(whose: string, kubelet: string, names: readonly string[]): Promise<Record<string, Recording[string]>> {
  const module = fileURLToPath(new URL('in-machine.js', import.meta.url));
  const code = await runInOwnMachine(module, [kubelet, join(folder, whose), ...names]);
  if (code !== 0) process.exit(code);
  return read(join(folder, `${whose}.json`));
}

function read(file: string): Record<string, Recording[string]> {
  // The cast is safe, because this comparison tool wrote the file.
  return JSON.parse(readFileSync(file, 'utf8')) as Record<string, Recording[string]>;
}
