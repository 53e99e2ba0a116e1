import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';

/** Answers each `spawnSync` of the test, so that no program runs. `run` gets the arguments, and returns how it ended. */
export function fakeProgram(t: TestContext, run: (args: readonly string[]) => object): void {
  const ended = { status: 0, signal: null, stdout: '', stderr: '' };
  const spawn = t.mock.method(childProcess, 'spawnSync', (_: string, args: readonly string[]) => ({ ...ended, ...run(args) }));
  syncBuiltinESMExports();
  t.after(() => {
    spawn.mock.restore();
    syncBuiltinESMExports();
  });
}

/** Hides systemd during the test, so that no unit of this machine is started or stopped. */
export function withoutSystemd(t: TestContext): void {
  const { existsSync } = fs;
  const exists = t.mock.method(fs, 'existsSync', (path: string) => path !== '/run/systemd/system' && existsSync(path));
  syncBuiltinESMExports();
  t.after(() => {
    exists.mock.restore();
    syncBuiltinESMExports();
  });
}
