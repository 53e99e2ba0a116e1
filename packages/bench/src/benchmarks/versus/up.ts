import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { output } from '@flotilla/e2e/harness/command.js';
import type { Figures } from '../measuring/rounds.js';

/** `up` without flags from a built checkout, which returns when the example has responded. */
export async function measureUp(checkout: string): Promise<Figures> {
  const stateDir = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  const flotilla = (...args: readonly string[]) =>
    output(join(checkout, 'scripts/flotilla'), [...args, `--state-dir=${stateDir}`], { timeoutMs: 180_000 });
  try {
    const startMs = performance.now();
    await flotilla('up');
    return { '`up`, s': (performance.now() - startMs) / 1_000 };
  } finally {
    await flotilla('down', '--wipe');
  }
}
