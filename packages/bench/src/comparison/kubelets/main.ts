import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { whyNoContainerd } from '@flotilla/kubelet/testing';
import { differencesOf } from '../differences.js';
import type { Telling } from '../tell-stories.js';
import { Meant } from './on-purpose.js';
import { runInOwnMachine } from './own-machine.js';
import { plainPods } from './plain-pods.js';
import { podStories } from './stories/index.js';

const text = { type: 'string' } as const;
const { values: flags } = parseArgs({ options: { kubelet: text, only: text, keep: text, help: { type: 'boolean' } } });
const print = (line: string) => void process.stdout.write(`${line}\n`);
const chosen = Object.keys(podStories).filter((name) => flags.only === undefined || new RegExp(flags.only).test(name));
const folder = resolve(flags.keep ?? mkdtempSync(join(tmpdir(), 'flotilla-comparison-')));
mkdirSync(folder, { recursive: true });
process.once('exit', () => {
  if (flags.keep === undefined) rmSync(folder, { recursive: true, force: true });
});

const record = join(folder, 'record.json');
const known = existsSync(record) ? read(record) : {};
const unknown = chosen.filter((name) => known[name] === undefined);
if (flags.help === true || chosen.length === 0 || (unknown.length > 0 && flags.kubelet === undefined)) {
  print(usage());
  process.exit(1);
}
const problem =
  unknown.length > 0 ? whyNoContainerd() : process.getuid?.() === 0 ? undefined : 'creating test machines requires root';
if (problem !== undefined) {
  print(problem);
  process.exit(1);
}
if (unknown.length > 0) {
  print("\nKubernetes' own:");
  Object.assign(known, await tell('theirs', resolve(flags.kubelet ?? ''), unknown));
  writeFileSync(record, JSON.stringify(known));
}
print('\nours:');
const ours = await tell('ours', '', chosen);
let differences = 0;
let same = 0;
const meant = new Meant();
for (const name of chosen) {
  const count = differencesOf(name, plainPods(known[name] ?? {}), plainPods(ours[name] ?? {}), print, meant.has);
  differences += count;
  if (count === 0) same++;
}
if (meant.reasons.length > 0) print(`\non purpose:\n${meant.reasons.map((line) => `  ${line}`).join('\n')}`);
print(`\n${differences} differences; ${same} of ${chosen.length} stories are the same`);
process.exitCode = differences === 0 ? 0 : 1;

async function tell(whose: string, kubelet: string, names: readonly string[]): Promise<Record<string, Telling[string]>> {
  const module = fileURLToPath(new URL('tell.js', import.meta.url));
  const code = await runInOwnMachine(module, [kubelet, join(folder, whose), ...names]);
  if (code !== 0) process.exit(code);
  return read(join(folder, `${whose}.json`));
}

function read(file: string): Record<string, Telling[string]> {
  return JSON.parse(readFileSync(file, 'utf8')) as Record<string, Telling[string]>; // written here
}

function usage(): string {
  return `usage: pnpm compare-kubelets --kubelet PATH [--only EXPRESSION] [--keep DIR]

Runs the same pod scenarios twice against Flotilla's API server: with the Kubernetes kubelet and containerd, then with Flotilla's kubelet and built-in
runtime. Prints how statuses, events and logs differ: "-" Kubernetes, "+" Flotilla. Requires root.

  --only EXPRESSION  run only the scenarios whose name matches: ${Object.keys(podStories).join(', ')}
  --keep DIR         save results and logs there; the Kubernetes results are reused by the next run`;
}
