import { join } from 'node:path';
import { type Batch, largestCluster, millicoresByCluster } from './batches.ts';
import { compileCache } from './compile-cache.ts';
import { createCpuCgroup } from './cpu-cgroup.ts';
import { searchPath, testEnvironment, testSettings } from './environment.ts';
import { formatTimes, type Times } from './file-times.ts';
import type { NodeInstallation, NodeRole } from './node-versions.ts';
import type { RecordedPasses } from './recorded-passes.ts';
import { count, type FileResult, failUnexpectedSkips, formatCounts, formatFailures, groupByFile, indent } from './results.ts';
import { type RunOptions, runFile } from './run-file.ts';
import { expectedSkips } from './tool-list.ts';

export interface BatchContext extends Pick<RunOptions, 'sandbox' | 'scratch' | 'signal' | 'title'> {
  readonly checkout: string;
  /** Whether tests may change the system, and must not be skipped for lack of a tool. */
  readonly complete: boolean;
  readonly verbose: boolean;
  readonly nodes: ReadonlyMap<NodeRole, NodeInstallation | undefined>;
  /** Set if passes are recorded and reused. `tools` describes the programs that tests run. */
  readonly resume: { readonly passes: RecordedPasses; readonly tools: string } | undefined;
  print(line: string): void;
}

/** Runs a batch, or reuses its recorded pass, and prints one line about it. */
export async function runBatch(batch: Batch, context: BatchContext): Promise<FileResult[]> {
  const { checkout, complete, resume, print } = context;
  const node = context.nodes.get(batch.node);
  const suffix = batch.node === 'newest' ? ' on the newest Node.js' : '';
  const [first, ...others] = batch.files.map(({ path }) => path);
  const label = `${first}${others.length > 0 ? ` and ${others.length} more` : ''}${suffix}`;
  if (node === undefined) {
    const detail = `the ${batch.node} Node.js could not be installed; see the warning at the start of the run`;
    return [{ label, tests: [{ name: 'the whole batch', outcome: 'failed', detail }] }];
  }

  const environment = JSON.stringify([node.version, resume?.tools, testSettings(process.env)]);
  const recorded = resume?.passes.find(batch, environment);
  if (recorded !== undefined) {
    print(`reused  ${label}: ${formatCounts(recorded.flatMap(({ tests }) => tests))}`);
    return recorded.map((result) => ({ ...result, reused: true }));
  }

  const labels = new Map(batch.files.map(({ path }) => [join(checkout, path), path + suffix]));
  // A smoke test of the default tier skips its slow tests on purpose.
  const forbidsSkips = complete && batch.tier !== 'default';
  const cgroup = createCpuCgroup(millicoresByCluster[largestCluster(batch)]);
  const { tests, output, times, fileTimes } = await runFile([...labels.keys()], {
    ...context,
    cgroup,
    node: node.executable,
    env: {
      ...testEnvironment(process.env, batch.tier, forbidsSkips),
      PATH: searchPath(process.env['PATH'], ...node.searchFirst),
      // The variable is for the processes that tests start. A cluster's daemons have the bundle's cache, which it would replace.
      ...(largestCluster(batch) === 'none' && { NODE_COMPILE_CACHE: compileCache }),
    },
    timeoutMs: Math.max(...batch.files.map(({ timeoutMinutes }) => timeoutMinutes)) * 60_000,
  }).finally(() => cgroup?.remove());
  const results = groupByFile(tests, labels, label, context.title !== undefined).map((result) => ({
    ...(forbidsSkips ? failUnexpectedSkips(result, expectedSkips) : result),
    times: fileTimes[[...labels.values()].indexOf(result.label)],
  }));
  resume?.passes.record(batch, environment, results);
  print(formatOutcome(label, times, results));
  // The summary of a release run can be hours away.
  if (resume !== undefined) for (const failure of formatFailures(results)) print(indent(failure));
  if (output !== '' && (context.verbose || count(tests, 'failed') > 0)) print(indent(output));
  return results;
}

export function formatOutcome(label: string, times: Times, results: readonly FileResult[]): string {
  const tests = results.flatMap((result) => result.tests);
  return `${count(tests, 'failed') > 0 ? 'FAIL' : 'ok  '} ${formatTimes(times)}  ${label}: ${formatCounts(tests)}`;
}
