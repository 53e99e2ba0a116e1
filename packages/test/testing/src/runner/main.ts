import { chmodSync, mkdirSync, mkdtempSync, statfsSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findProgram } from '../find-program.js';
import { type Batch, buildsSystem, hasLargeCluster, isEndToEnd } from './batches.js';
import { installCondaPackages, linkCondaTools } from './conda-tools.js';
import { installSystemTools, linkUnpackedTools, unpackTools } from './debian-tools.js';
import { diskWarning } from './disk-warning.js';
import { searchPath, testEnvironment } from './environment.js';
import { lint } from './lint.js';
import { compiledPath, isComplete, type Plan, planRun, UsageError, usage } from './plan.js';
import { count, type FileResult, failUnexpectedSkips, formatCounts, formatSummary, groupByFile, indent } from './results.js';
import { type FileRun, type RunOptions, removeDirectory, runFile } from './run-file.js';
import { runTasks, type Task } from './run-tasks.js';
import { findSandbox } from './sandbox.js';
import { condaTools, expectedSkips, newerNodeVersion, portableTools, releaseTools, systemTools } from './tool-list.js';

const checkout = fileURLToPath(new URL('../../../../..', import.meta.url));
const debianRoot = join(checkout, '.tools/test/debian');
const condaPrefix = join(checkout, '.tools/test/conda');
/** The limit for the systemd and Compose tests, which build a root file system or an image and start several large clusters. */
const longBatchTimeoutMs = 45 * 60_000;
const batchTimeoutMs = 20 * 60_000;
/** Limits how many test files run concurrently, because each may start a cluster, which takes about 1 GiB. */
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
  if (isComplete(mode)) {
    attempt(() => installSystemTools({ ...systemTools, ...(mode === 'release' && releaseTools.system) }));
    const conda = { ...condaTools, ...(mode === 'release' && releaseTools.conda) };
    attempt(() => installCondaPackages([`nodejs=${newerNodeVersion}`, ...Object.values(conda)], condaPrefix, scratch));
  }
  linkCondaTools({ ...condaTools, ...releaseTools.conda }, condaPrefix, bin);
  attempt(() => unpackTools(portableTools, debianRoot, scratch));
  linkUnpackedTools(portableTools, debianRoot, bin);
}

/** Runs a task, and prints one line about it. */
function printed(
  label: string,
  task: () => Promise<Omit<FileRun, 'tests'> & { readonly results: FileResult[] }>,
  verbose: boolean,
): Task<FileResult[]> {
  return async () => {
    const startMs = performance.now();
    const { results, output, cpuSeconds } = await task();
    const tests = results.flatMap((result) => result.tests);
    const failed = count(tests, 'failed') > 0;
    const times = `${formatSeconds((performance.now() - startMs) / 1_000)} ${formatSeconds(cpuSeconds)} CPU`;
    console.log(`${failed ? 'FAIL' : 'ok  '} ${times}  ${label}: ${formatCounts(tests)}`);
    if ((failed || verbose) && output !== '') console.log(indent(output));
    return results;
  };
}

function formatSeconds(seconds: number | undefined): string {
  return `${(seconds?.toFixed(1) ?? '-').padStart(6)} s`;
}

function batchTask(batch: Batch, suffix: string, options: Omit<RunOptions, 'timeoutMs'>, verbose: boolean): Task<FileResult[]> {
  const [first = ''] = batch;
  const label = (batch.length === 1 ? first : `${first} and ${batch.length - 1} more`) + suffix;
  const files = new Map(batch.map((file) => [join(checkout, compiledPath(file)), file + suffix]));
  const timeoutMs = buildsSystem(first) ? longBatchTimeoutMs : batchTimeoutMs;
  const run = async () => {
    const { tests, ...rest } = await runFile([...files.keys()], { ...options, timeoutMs });
    return { ...rest, results: groupByFile(tests, files, label) };
  };
  return printed(label, run, verbose);
}

function newerNodeTask(batch: Batch, options: Omit<RunOptions, 'timeoutMs'>, verbose: boolean): Task<FileResult[]> {
  const name = `Node.js ${newerNodeVersion}`;
  const node = findProgram('node', join(condaPrefix, 'bin'));
  if (node === undefined)
    return async () => batch.map((label) => ({ label, tests: [{ name, outcome: 'skipped', detail: `requires ${name}` }] }));
  const env = { ...options.env, PATH: searchPath(options.env['PATH'], dirname(node)) };
  return batchTask(batch, ` on ${name}`, { ...options, node, env }, verbose);
}

async function runPlan(plan: Plan, scratch: string, verbose: boolean, signal: AbortSignal): Promise<FileResult[]> {
  obtainTools(plan, scratch);
  const env = testEnvironment(process.env, plan.mode);
  const sandbox = findSandbox(env);
  const isolated = sandbox.length > 0;
  if (!isolated)
    console.error('Warning: cannot create a network namespace, so test clusters run one at a time on loopback addresses.');
  const warning = plan.mode !== 'default' && plan.e2e.length > 0 && diskWarning(tmpdir(), statfsSync(scratch));
  if (warning) console.error(warning);
  const options = { node: process.execPath, env, sandbox, scratch, signal };
  const task = (batch: Batch) => batchTask(batch, '', options, verbose);
  const onNewerNode = (endToEnd: boolean) =>
    plan.onNewerNode
      .filter(([file = '']) => isEndToEnd(file) === endToEnd)
      .map((batch) => newerNodeTask(batch, options, verbose));
  const lintTask = printed(
    'lint',
    async () => ({ results: [await lint(checkout, plan.mode === 'default', signal)], output: '', cpuSeconds: undefined }),
    verbose,
  );
  const isLarge = (batch: Batch): boolean => batch.some(hasLargeCluster);
  const large = plan.e2e.filter(isLarge).map(task);
  const heavy = [...plan.e2e.filter((batch) => !isLarge(batch)).map(task), ...onNewerNode(true)];
  const light = [...(plan.lint ? [lintTask] : []), ...plan.unit.map(task), ...onNewerNode(false)];
  const cores = Math.min(availableParallelism(), clustersMax);
  heading('Tests');
  const finished = isolated
    ? await runTasks({ large, heavy, light }, cores, signal)
    : [...(await runTasks({ light }, cores, signal)), ...(await runTasks({ large, heavy }, 1, signal))];
  const results = finished.flat().sort((a, b) => a.label.localeCompare(b.label));
  return isComplete(plan.mode) ? results.map((result) => failUnexpectedSkips(result, expectedSkips)) : results;
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(usage);
    return 0;
  }
  const plan = planRun(
    args.filter((arg) => arg !== '--verbose' && arg !== '--isolate'),
    checkout,
    process.cwd(),
    args.includes('--isolate'),
  );
  if (isComplete(plan.mode) && process.getuid?.() !== 0)
    throw new UsageError(
      `"${plan.mode}" installs packages and creates a user, which requires root. Run: sudo env "PATH=$PATH" scripts/test ${plan.mode}`,
    );
  process.chdir(checkout);
  process.umask(0o022); // tests assert on the modes of files that they create
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  process.stdout.on('error', () => interruption.abort()); // stop the run if stdout is a pipe that was closed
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
