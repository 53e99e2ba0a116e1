import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { slowTier } from '../requirements.js';
import type { FileResult, TestResult } from './results.js';

/** Runs the two parts of `scripts/pnpm lint`. Each counts as one test, and the analysis of the import graph as a slow one. */
export async function lint(checkout: string, skipsSlowTests: boolean, signal: AbortSignal): Promise<FileResult> {
  const style = await runScript('lint:style', checkout, signal);
  const imports: TestResult = skipsSlowTests
    ? { name: 'scripts/pnpm lint:imports', outcome: 'skipped', detail: `requires ${slowTier}` }
    : await runScript('lint:imports', checkout, signal);
  return { label: 'lint', tests: [style, imports] };
}

function runScript(script: string, checkout: string, signal: AbortSignal): Promise<TestResult> {
  const options = { signal, maxBuffer: Number.POSITIVE_INFINITY };
  return new Promise((resolve) => {
    execFile(join(checkout, 'scripts/pnpm'), ['--silent', 'run', script], options, (error, stdout, stderr) => {
      resolve({ name: `scripts/pnpm ${script}`, outcome: error === null ? 'passed' : 'failed', detail: stdout + stderr });
    });
  });
}
