import { chmodSync, mkdirSync, mkdtempSync, statfsSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { findProgram } from '../find-program.js';
import { slowTier } from '../requirements.js';
import { type Batch, buildsSystem, hasLargeCluster, isEndToEnd, needsEveryCore, runsOperations } from './batches.js';
import { build, needsBundle } from './build.js';
import { installCondaPackages, linkCondaTools } from './conda-tools.js';
import { installSystemTools, linkUnpackedTools, unpackTools } from './debian-tools.js';
import { diskWarning } from './disk-warning.js';
import { searchPath, testEnvironment } from './environment.js';
import { lint } from './lint.js';
import { compiledPath, type Flags, isComplete, type Plan, planRun, UsageError, usage } from './plan.js';
import {
  count,
  type FileResult,
  failUnexpectedSkips,
  formatCounts,
  formatSummary,
  groupByFile,
  indent,
  type TestResult,
} from './results.js';
import { type FileRun, type RunOptions, removeDirectory, runFile } from './run-file.js';
import { runTasks, type Task } from './run-tasks.js';
import { findSandbox } from './sandbox.js';
import { condaTools, expectedSkips, newerNodeVersion, portableTools, releaseTools, systemTools } from './tool-list.js';
import { runOnChanges } from './watch.js';

const checkout = fileURLToPath(new URL('../../../../..', import.meta.url));
const debianRoot = join(checkout, '.tools/test/debian');
const condaPrefix = join(checkout, '.tools/test/conda');
/** The limit for the systemd and Compose tests, which build a root file system or an image and start several large clusters. */
const longBatchTimeoutMs = 60 * 60_000;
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
  const timeoutMs = buildsSystem(first) || runsOperations(first) ? longBatchTimeoutMs : batchTimeoutMs;
  const run = async () => {
    const { tests, ...rest } = await runFile([...files.keys()], { ...options, timeoutMs });
    return { ...rest, results: groupByFile(tests, files, label, options.title !== undefined) };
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

async function runPlan(
  plan: Plan,
  scratch: string,
  { title, verbose = false }: Flags,
  signal: AbortSignal,
): Promise<FileResult[]> {
  obtainTools(plan, scratch);
  const env = testEnvironment(process.env, plan.mode);
  const sandbox = findSandbox(env);
  const isolated = sandbox.length > 0;
  if (!isolated)
    console.error('Warning: cannot create a network namespace, so test clusters run one at a time on loopback addresses.');
  const warning = plan.mode !== 'default' && plan.e2e.length > 0 && diskWarning(tmpdir(), statfsSync(scratch));
  if (warning) console.error(warning);
  const options = { node: process.execPath, env, sandbox, scratch, signal, title };
  const task = (batch: Batch) => batchTask(batch, '', options, verbose);
  const onNewerNode = (endToEnd: boolean) =>
    plan.onNewerNode
      .filter(([file = '']) => isEndToEnd(file) === endToEnd)
      .map((batch) => newerNodeTask(batch, options, verbose));
  const lintTask = printed(
    'lint',
    async () => ({
      results: [await lint(plan.checks, checkout, plan.mode === 'default', signal)],
      output: '',
      cpuSeconds: undefined,
    }),
    verbose,
  );
  const isLarge = (batch: Batch): boolean => batch.some(hasLargeCluster);
  const exclusive = plan.e2e.filter((batch) => batch.every(needsEveryCore)).map(task);
  const sharing = plan.e2e.filter((batch) => !batch.every(needsEveryCore));
  const large = sharing.filter(isLarge).map(task);
  const heavy = [...sharing.filter((batch) => !isLarge(batch)).map(task), ...onNewerNode(true)];
  const light = [...(plan.checks.length > 0 ? [lintTask] : []), ...plan.unit.map(task), ...onNewerNode(false)];
  const cores = Math.min(availableParallelism(), clustersMax);
  heading('Tests');
  const finished = isolated
    ? await runTasks({ exclusive, large, heavy, light }, cores, signal)
    : [...(await runTasks({ light }, cores, signal)), ...(await runTasks({ exclusive, large, heavy }, 1, signal))];
  const skipped: TestResult = { name: 'the whole file', outcome: 'skipped', detail: `requires ${slowTier}` };
  const slow = plan.slow.map((label) => ({ label, tests: [skipped] }));
  const results = [...finished.flat(), ...slow].sort((a, b) => a.label.localeCompare(b.label));
  return isComplete(plan.mode) ? results.map((result) => failUnexpectedSkips(result, expectedSkips)) : results;
}

/** @returns the exit code */
async function runOnce(plan: Plan, flags: Flags, signal: AbortSignal): Promise<number> {
  if (needsBundle([...plan.unit, ...plan.e2e].flat(), checkout) && !build('bundle', checkout)) return 1;
  const scratch = mkdtempSync(join(tmpdir(), 'flotilla-'));
  chmodSync(scratch, 0o711);
  const results = await runPlan(plan, scratch, flags, signal).finally(() => removeDirectory(scratch));
  const tests = results.flatMap((result) => result.tests);
  heading(signal.aborted ? 'Interrupted: the remaining files did not run' : 'Summary');
  if (!plan.checks.includes('types')) console.log('Types were not checked; "scripts/pnpm lint" does that.');
  console.log(formatSummary(results, flags.verbose));
  if (signal.aborted) return 130;
  if (tests.length === 0) console.error(`Error: no test's title contains "${flags.title}"`);
  return tests.length === 0 || count(tests, 'failed') > 0 ? 1 : 0;
}

function parseFlags(args: string[]) {
  const flag = { type: 'boolean' } as const;
  const options = {
    title: { type: 'string' },
    shard: { type: 'string' },
    watch: flag,
    verbose: flag,
    isolate: flag,
    help: { ...flag, short: 'h' },
  } as const;
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

async function main(args: string[]): Promise<number> {
  const { values: flags, positionals } = parseFlags(args);
  if (flags.help) {
    console.log(usage);
    return 0;
  }
  const cwd = process.cwd();
  const currentPlan = () => planRun(positionals, checkout, cwd, flags);
  const plan = currentPlan();
  if (isComplete(plan.mode) && process.getuid?.() !== 0)
    throw new UsageError(
      `"${plan.mode}" installs packages and creates a user, which requires root. Run: sudo env "PATH=$PATH" scripts/test ${plan.mode}`,
    );
  process.chdir(checkout);
  process.umask(0o022); // tests assert on the modes of files that they create
  const interruption = new AbortController();
  const { signal } = interruption;
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interruption.abort());
  process.stdout.on('error', () => interruption.abort()); // stop the run if stdout is a pipe that was closed
  if (!flags.watch) return runOnce(plan, flags, signal);
  const run = async () => {
    if (build('modules', checkout)) await runOnce(currentPlan(), flags, signal);
    console.log('\nWaiting for changes; press Ctrl-C to stop.');
  };
  await runOnChanges(join(checkout, 'packages'), run, signal);
  return 130;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`Error: ${error.message}\n\n${usage}`);
  process.exitCode = 2;
}
