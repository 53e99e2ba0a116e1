import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { output } from '@flotilla/e2e/harness/command.js';
import type { Figures } from '../measuring/rounds.js';

/**
 * Times `flotilla up` with default settings in a built checkout. The time until the example app responds is
 * taken from the command's output.
 */
export async function measureUp(checkout: string): Promise<Figures> {
  const stateDir = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  const flotilla = (...args: readonly string[]) =>
    output(join(checkout, 'scripts/flotilla'), [...args, `--state-dir=${stateDir}`], { timeoutMs: 180_000 });
  try {
    const startMs = performance.now();
    const printed = await flotilla('up');
    const example = Number(/([\d.]+) s +http:\S+:30080\//.exec(printed)?.[1]);
    return { 'until the example responds, s': example, 'until `up` exits, s': (performance.now() - startMs) / 1_000 };
  } finally {
    await flotilla('down', '--wipe');
  }
}
