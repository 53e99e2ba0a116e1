import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Programs } from '../servers/control-loops.js';
import { differencesOf } from './differences.js';
import { stories } from './stories/index.js';
import { type Telling, tellStories } from './tell-stories.js';

const text = { type: 'string' } as const;
const { values: flags } = parseArgs({
  options: { 'controller-manager': text, scheduler: text, only: text, keep: text, help: { type: 'boolean' } },
});
const print = (line: string) => void process.stdout.write(`${line}\n`);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1)); // what was started is ended

const chosen = Object.entries(stories).filter(([name]) => flags.only === undefined || new RegExp(flags.only).test(name));
const theirs: Programs = {
  ...(flags['controller-manager'] !== undefined && { controllerManager: flags['controller-manager'] }),
  ...(flags.scheduler !== undefined && { scheduler: flags.scheduler }),
};
if (flags.help === true || chosen.length === 0) {
  print(usage());
  process.exit(1);
}

const folder = flags.keep ?? mkdtempSync(join(tmpdir(), 'flotilla-comparison-'));
mkdirSync(folder, { recursive: true });
process.once('exit', () => {
  if (flags.keep === undefined) rmSync(folder, { recursive: true, force: true });
});
const fileOf = (whose: string) => join(folder, `${whose}.json`);
const known = recorded(fileOf('theirs'));
const unknown = chosen.filter(([name]) => known[name] === undefined);
if (unknown.length > 0) {
  if (Object.keys(theirs).length === 0) {
    print(usage());
    process.exit(1);
  }
  print("\nKubernetes' own:");
  Object.assign(known, await tellStories(Object.fromEntries(unknown), theirs, join(folder, 'theirs'), print));
  writeFileSync(fileOf('theirs'), JSON.stringify(known));
}
print('\nours:');
const ours = await tellStories(Object.fromEntries(chosen), {}, join(folder, 'ours'), print);
writeFileSync(fileOf('ours'), JSON.stringify(ours));
let differences = 0;
for (const [name] of chosen) differences += differencesOf(name, known[name] ?? {}, ours[name] ?? {}, print);
print(`\n${differences} differences`);
process.exitCode = differences === 0 ? 0 : 1;

function recorded(file: string): Record<string, Telling[string]> {
  if (!existsSync(file)) return {};
  return JSON.parse(readFileSync(file, 'utf8')) as Record<string, Telling[string]>; // written here
}

function usage(): string {
  return `usage: pnpm compare-controllers --controller-manager PATH --scheduler PATH [--only EXPRESSION] [--keep DIR]

Runs the same scenarios twice against Flotilla's API server: with kube-controller-manager and kube-scheduler, then with Flotilla's.
Prints how the resulting objects differ: "-" Kubernetes, "+" Flotilla.

  --only EXPRESSION  run only the scenarios whose name matches: ${Object.keys(stories).join(', ')}
  --keep DIR         save results and logs there; the Kubernetes results are reused by the next run`;
}
