import childProcess from 'node:child_process';
import fs from 'node:fs';
import type { TestContext } from 'node:test';
import { mockBuiltin } from '@flotilla/testing';

/** Answers each `spawnSync` of the test, so that no program runs. `run` gets the arguments, and returns how it ended. */
export function fakeProgram(t: TestContext, run: (args: readonly string[]) => object): void {
  const ended = { status: 0, signal: null, stdout: '', stderr: '' };
  mockBuiltin(t, childProcess, 'spawnSync', (_: string, args: readonly string[]) => ({ ...ended, ...run(args) }));
}

/** Hides systemd during the test, so that no unit of this machine is started or stopped. */
export function withoutSystemd(t: TestContext): void {
  const { existsSync } = fs;
  mockBuiltin(t, fs, 'existsSync', (path: string) => path !== '/run/systemd/system' && existsSync(path));
}
