import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findProgram } from '../find-program.js';
import { installCondaPackages, linkCondaTools } from './conda-tools.js';
import { installSystemTools, linkUnpackedTools, unpackTools } from './debian-tools.js';
import { searchPath, testEnvironment } from './environment.js';
import { compiledPath, type Plan, planRun, UsageError, usage } from './plan.js';
import { count, type FileResult, failUnexpectedSkips, formatCounts, formatSummary, indent } from './results.js';
import { type RunOptions, removeDirectory, runFile } from './run-file.js';
import { runTasks, type Task } from './run-tasks.js';
import { findSandbox } from './sandbox.js';
import { condaTools, expectedSkips, newerNodeVersion, portableTools, systemTools } from './tool-list.js';

const checkout = fileURLToPath(new URL('../../../..', import.meta.url));
const debianRoot = join(checkout, '.tools/test/debian');
const condaPrefix = join(checkout, '.tools/test/conda');
/** The longest file builds a root file system and emulates a VM, which takes over 30 minutes on a slow machine. */
const fileTimeoutMs = 45 * 60_000;
/** A file may run a cluster, which takes about 1 GiB. */
const clustersMax = 4;

function heading(title: string): void {
  console.log(`\n== ${title} (at ${Math.round(process.uptime())} s)`);
}

/** Puts the tools that can be obtained on this process's PATH. Tests that require the others are skipped. */
function obtainTools({ mode }: Plan, scratch: string): void {
  const attempt = (step: () => void): void => {
    try {
      step();
    } catch (error) {
      console.error(`Warning: failed to obtain some test tools: ${error instanceof Error ? error.message : error}`);
    }
  };
  const bin = join(scratch, 'bin');
  mkdirSync(bin);
  process.env['PATH'] = searchPath(process.env['PATH'], bin);
  if (mode === 'all') {
    attempt(() => installSystemTools(systemTools));
    attempt(() => installCondaPackages([`nodejs=${newerNodeVersion}`, ...Object.values(condaTools)], condaPrefix, scratch));
  }
  linkCondaTools(condaTools, condaPrefix, bin);
  attempt(() => unpackTools(portableTools, debianRoot, scratch));
  linkUnpackedTools(portableTools, debianRoot, bin);
}

function lint(): FileResult {
  heading('Lint');
  const { status, stdout, stderr } = spawnSync(join(checkout, 'scripts/pnpm'), ['--silent', 'run', 'lint'], { encoding: 'utf8' });
  console.log(status === 0 ? 'ok' : 'FAIL');
  return {
    label: 'lint',
    tests: [{ name: 'scripts/pnpm lint', outcome: status === 0 ? 'passed' : 'failed', detail: stdout + stderr }],
  };
}

async function runAndPrint(file: string, label: string, options: RunOptions, verbose: boolean): Promise<FileResult> {
  const startMs = performance.now();
  const { tests, output } = await runFile(join(checkout, compiledPath(file)), options);
  const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
  const failed = count(tests, 'failed') > 0;
  if (tests.length > 0) console.log(`${failed ? 'FAIL' : 'ok  '} ${seconds.padStart(6)} s  ${label}: ${formatCounts(tests)}`);
  if (failed || verbose) console.log(indent(output));
  return { label, tests };
}

function onNewerNode(file: string, options: RunOptions, verbose: boolean): Task<FileResult> {
  const name = `Node.js ${newerNodeVersion}`;
  const node = findProgram('node', join(condaPrefix, 'bin'));
  if (node === undefined) return async () => ({ label: file, tests: [{ name, outcome: 'skipped', detail: `requires ${name}` }] });
  const env = { ...options.env, PATH: searchPath(options.env['PATH'], dirname(node)) };
  return () => runAndPrint(file, `${file} on ${name}`, { ...options, node, env }, verbose);
}

async function runPlan(plan: Plan, scratch: string, verbose: boolean, signal: AbortSignal): Promise<FileResult[]> {
  obtainTools(plan, scratch);
  const env = testEnvironment(process.env, plan.mode);
  const sandbox = findSandbox(env);
  const isolated = sandbox.length > 0;
  if (!isolated)
    console.error('Warning: cannot create a network namespace, so test clusters run one at a time on loopback addresses.');
  const options = { node: process.execPath, env, sandbox, scratch, timeoutMs: fileTimeoutMs, signal };
  const task = (file: string) => () => runAndPrint(file, file, options, verbose);
  const e2e = plan.e2e.map(task);
  const unit = [...plan.unit.map(task), ...plan.unitOnNewerNode.map((file) => onNewerNode(file, options, verbose))];
  const cores = Math.min(availableParallelism(), clustersMax);
  const results = plan.lint ? [lint()] : [];
  heading('Tests');
  // Both kinds of test often wait, so one more file than there are cores runs at a time.
  if (isolated) results.push(...(await runTasks({ heavy: e2e, light: unit }, cores, signal)));
  else results.push(...(await runTasks({ light: unit }, cores, signal)), ...(await runTasks({ heavy: e2e }, 1, signal)));
  results.sort((a, b) => a.label.localeCompare(b.label));
  return plan.mode === 'all' ? results.map((result) => failUnexpectedSkips(result, expectedSkips)) : results;
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(usage);
    return 0;
  }
  const plan = planRun(
    args.filter((arg) => arg !== '--verbose'),
    checkout,
    process.cwd(),
  );
  if (plan.mode === 'all' && process.getuid?.() !== 0)
    throw new UsageError(
      '"all" installs packages and creates a user, which requires root. Run: sudo env "PATH=$PATH" scripts/test all',
    );
  process.chdir(checkout);
  process.umask(0o022); // tests assert on the modes of files that they create
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  process.stdout.on('error', () => interruption.abort()); // a closed pipe
  const scratch = mkdtempSync(join(tmpdir(), 'flotilla-'));
  chmodSync(scratch, 0o711);
  const results = await runPlan(plan, scratch, args.includes('--verbose'), interruption.signal).finally(() =>
    removeDirectory(scratch),
  );
  heading(interruption.signal.aborted ? 'Interrupted: the remaining files did not run' : 'Summary');
  console.log(formatSummary(results));
  if (interruption.signal.aborted) return 130;
  return results.some(({ tests }) => count(tests, 'failed') > 0) ? 1 : 0;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`Error: ${error.message}\n\n${usage}`);
  process.exitCode = 2;
}
