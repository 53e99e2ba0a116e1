import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { type Batch, formBatches, isEndToEnd, isSlow, type TestFile } from './batches.js';
import type { Check } from './lint.js';
import { dealBatches, parseShard } from './shards.js';

export const usage = `Usage: scripts/test [--title TEXT] [--watch] [--verbose] [--isolate] [--shard I/N] [all | release | unit | e2e | machines | PATH...]

  (nothing)   lint, types, unit tests and the main end-to-end tests; skips slow tests
  all         as root: also the slow tests; installs system packages; an unexpected skip is a failure
  release     as "all", and also an emulated VM, upgrades from older releases and a second Node.js
  unit        lint, types and all unit tests
  e2e         all end-to-end tests that do not change the system
  machines    as root: hosts that boot systemd, in systemd-nspawn and QEMU
  PATH...     the given *.test.ts files, or those in the given directories; types too, except for a single file
  --title     only the tests whose title contains TEXT, without lint and types
  --watch     run again whenever a source file changes, without lint and types
  --verbose   print each test and its output, and list the skipped tests
  --isolate   run each file in its own process
  --shard     run part I of N; together the parts run each file once, and the last also runs lint and types`;

export class UsageError extends Error {}

export interface Plan {
  readonly mode: 'default' | 'unit' | 'e2e' | 'all' | 'release' | 'paths';
  readonly checks: readonly Check[];
  /** The batches of unit test source files, with paths relative to the checkout. */
  readonly unit: readonly Batch[];
  readonly e2e: readonly Batch[];
  readonly onNewerNode: readonly Batch[];
  /** The files that are left to a later tier. */
  readonly slow: readonly string[];
}

/** Whether the mode installs system packages and may change the system. */
export function isComplete(mode: Plan['mode']): boolean {
  return mode === 'all' || mode === 'release';
}

/** The smoke tests for a newer Node.js: every daemon with real containers, and what differs by version. */
const smokeTest =
  /^packages\/(test\/e2e\/src\/containers|cli\/src\/code-caches|lib\/process\/src\/listen|setup\/supervisor\/src\/processes\/node-flags|addons\/gateway\/src\/forward\/http1)\.test\.ts$/;

/**
 * The packages whose tests also run on a newer Node.js, because they use APIs that differ between versions:
 * servers, clients, TLS, compression, child processes and native addons.
 */
const versionSensitive =
  /^packages\/([\w-]+\/)?(apiserver|bench\/src\/fuzz|cli|client|cluster|dashboard|dns|gateway|protobuf|images|loadbalancer|machine|metrics|process|store|supervisor|system|testing)\/(?!src\/simulation\/)/;

export const buildOutput = ['node_modules', 'dist', 'bundle', 'generated'];

/** Finds test files in the sources instead of dist, so that the leftover build output of a deleted test does not run. */
function findTests(path: string): string[] {
  if (!statSync(path).isDirectory()) return path.endsWith('.test.ts') ? [path] : [];
  return readdirSync(path)
    .filter((name) => !buildOutput.includes(name))
    .sort()
    .flatMap((name) => findTests(join(path, name)));
}

export function compiledPath(source: string): string {
  return source.replace('/src/', '/dist/').replace(/\.ts$/, '.js');
}

/** The flags of `scripts/test`. */
export interface Flags {
  readonly title?: string;
  readonly watch?: boolean;
  readonly verbose?: boolean;
  readonly isolate?: boolean;
  readonly shard?: string;
}

/** @returns the files that spell out the title. If none does, it may be computed, so any of the given paths may have it. */
function filesWithTitle(files: readonly TestFile[], title: string, hasPaths: boolean): readonly TestFile[] {
  const found = files.filter(({ source }) => source.includes(title));
  if (found.length > 0) return found;
  if (hasPaths) return files;
  throw new UsageError(`no test file contains "${title}"; if the title is computed, add the file's path`);
}

function checksOf(mode: Plan['mode'], files: number, { title, watch }: Flags): Check[] {
  if (title !== undefined || watch || (mode === 'paths' && files === 1)) return [];
  return mode === 'e2e' || mode === 'paths' ? ['types'] : ['style', 'types', 'imports'];
}

/**
 * @param args a mode, or paths relative to `cwd`
 * @throws UsageError for an argument that selects no test
 */
export function planRun(args: readonly string[], checkout: string, cwd: string, flags: Flags = {}): Plan {
  if (args.length === 1 && args[0] === 'machines') return planRun(['packages/test/e2e/src/systemd'], checkout, checkout, flags);
  const named = (['unit', 'e2e', 'all', 'release'] as const).find((name) => args.length === 1 && args[0] === name);
  const mode = named ?? (args.length === 0 && flags.title === undefined ? 'default' : 'paths');
  const hasPaths = mode === 'paths' && args.length > 0;
  const found = (hasPaths ? args : [join(checkout, 'packages')]).flatMap((arg) => {
    const tests = existsSync(resolve(cwd, arg)) ? findTests(resolve(cwd, arg)) : [];
    if (tests.length === 0) throw new UsageError(`"${arg}" is not a *.test.ts file or a directory that contains one`);
    return tests.map((file) => relative(checkout, file));
  });
  const all = [...new Set(found)].map((path) => ({ path, source: readFileSync(join(checkout, path), 'utf8') }));
  const files = flags.title === undefined ? all : filesWithTitle(all, flags.title, hasPaths);
  const slow = mode === 'default' ? files.filter(isSlow).map(({ path }) => path) : [];
  const select = (isWanted: (path: string) => boolean): Batch[] => {
    const wanted = files.filter(({ path }) => isWanted(path) && !slow.includes(path));
    return flags.isolate ? wanted.map(({ path }) => [path]) : formBatches(wanted);
  };
  const plan: Plan = {
    mode,
    checks: checksOf(mode, files.length, flags),
    unit: select((path) => mode !== 'e2e' && !isEndToEnd(path)),
    e2e: select((path) => mode !== 'unit' && isEndToEnd(path)),
    onNewerNode: select(
      (path) => isComplete(mode) && (smokeTest.test(path) || (mode === 'release' && versionSensitive.test(path))),
    ),
    slow,
  };
  return flags.shard === undefined ? plan : shardOf(plan, flags.shard);
}

function shardOf(plan: Plan, text: string): Plan {
  const shard = parseShard(text);
  if (shard === undefined) throw new UsageError(`--shard: want a part and the number of parts, such as 2/4, not "${text}"`);
  const [e2e = [], onNewerNode = [], unit = []] = dealBatches([plan.e2e, plan.onNewerNode, plan.unit], shard);
  if (e2e.length + onNewerNode.length + unit.length === 0)
    throw new UsageError(`shard ${text} has no test file; use fewer shards`);
  // The first shard has the longest batch.
  const { checks, slow } = shard.index === shard.count ? plan : { checks: [], slow: [] };
  return { mode: plan.mode, checks, unit, e2e, onNewerNode, slow };
}
