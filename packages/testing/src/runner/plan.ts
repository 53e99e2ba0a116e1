import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

export const usage = `Usage: scripts/test [--verbose] [all | unit | e2e | machines | PATH...]

  (nothing)   lint, types, unit tests and the main end-to-end tests; skips slow tests
  unit        lint, types and all unit tests
  e2e         all end-to-end tests that do not change the system
  machines    as root: hosts that boot systemd, in systemd-nspawn and QEMU
  all         everything, as root: installs system packages; an unexpected skip is a failure
  PATH...     the given *.test.ts files, or those in the given directories
  --verbose   print each test and its output`;

export class UsageError extends Error {}

export interface Plan {
  readonly mode: 'default' | 'unit' | 'e2e' | 'all' | 'paths';
  readonly lint: boolean;
  /** Source files, relative to the checkout. */
  readonly unit: readonly string[];
  readonly unitOnNewerNode: readonly string[];
  readonly e2e: readonly string[];
}

/** Node.js versions differ in servers, clients, TLS, compression, child processes and native addons. */
const versionSensitive =
  /^packages\/(apiserver|bench\/src\/fuzz|cli|client|cluster|dashboard|dns|gateway|grpc|images|loadbalancer|machine|metrics|process|store|supervisor|testing)\/(?!src\/simulation\/)/;

/** These start first, because at the end they would run alone. */
const longest =
  /\/(simulation|systemd|soak|compose|up|containers|machine-faults|images|faults|machines|high-availability|why|dashboard)\.test\.ts$/;

const buildOutput = ['node_modules', 'dist', 'bundle', 'generated'];

/** Searches sources, so that the stale output of a deleted test does not run. */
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

/**
 * @param args a mode, or paths relative to `cwd`
 * @throws UsageError for an argument that selects no test
 */
export function planRun(args: readonly string[], checkout: string, cwd: string): Plan {
  if (args.length === 1 && args[0] === 'machines') return planRun(['packages/e2e/src/systemd'], checkout, checkout);
  const named = (['unit', 'e2e', 'all'] as const).find((name) => args.length === 1 && args[0] === name);
  const mode = named ?? (args.length === 0 ? 'default' : 'paths');
  const found = (mode === 'paths' ? args : [join(checkout, 'packages')]).flatMap((arg) => {
    const tests = existsSync(resolve(cwd, arg)) ? findTests(resolve(cwd, arg)) : [];
    if (tests.length === 0) throw new UsageError(`"${arg}" is not a *.test.ts file or a directory that contains one`);
    return tests.map((file) => relative(checkout, file));
  });
  const files = [...new Set(found)].sort((a, b) => Number(longest.test(b)) - Number(longest.test(a)));
  const isE2e = (file: string): boolean => /^packages\/(e2e|bench\/src\/benchmarks)\//.test(file);
  return {
    mode,
    lint: mode !== 'e2e' && mode !== 'paths',
    unit: mode === 'e2e' ? [] : files.filter((file) => !isE2e(file)),
    unitOnNewerNode: mode === 'all' ? files.filter((file) => versionSensitive.test(file)) : [],
    e2e: mode === 'unit' ? [] : files.filter(isE2e),
  };
}
