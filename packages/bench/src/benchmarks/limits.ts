import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkout } from '@flotilla/e2e/harness/cluster.js';
import type { RecordedDuration } from '@flotilla/testing';
import { Command } from 'commander';

/** The test files that call `recordDuration`. */
const scenarios = [
  'packages/store/src/node/processes.test.ts',
  'packages/e2e/src/faults.test.ts',
  'packages/e2e/src/machine-faults.test.ts',
];

export const benchLimits: Command = new Command('limits')
  .description('Run the fault scenarios one at a time; exit with 1 if a recovery time exceeds its limit')
  .argument('[files...]', 'test files to run instead of all scenarios')
  .action(check);

function check(files: readonly string[]): void {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-limits-'));
  process.once('exit', () => rmSync(directory, { recursive: true }));
  const records = join(directory, 'durations');
  writeFileSync(records, '');
  const env = { ...process.env, BENCH_DURATIONS_FILE: records };
  for (const file of files.length > 0 ? files : scenarios) {
    const { status } = spawnSync(join(checkout, 'scripts/test'), [file], { cwd: checkout, env, stdio: 'inherit' });
    if (status !== 0) process.exit(1);
  }
  for (const line of readFileSync(records, 'utf8').split('\n').slice(0, -1)) {
    const { name, ms, limitMs } = JSON.parse(line) as RecordedDuration;
    console.log(
      `${ms < limitMs ? 'ok  ' : 'SLOW'} ${ms.toFixed(0).padStart(6)} ms, limit ${String(limitMs).padStart(5)} ms  ${name}`,
    );
    if (ms >= limitMs) process.exitCode = 1;
  }
}
