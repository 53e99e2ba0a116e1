import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { requireStdio } from '@flotilla/system';
import { errorTextMax } from './limits.js';

interface RunningProgram {
  readonly stdout: Readable;
  /** Resolves with the error message if the program has failed. Never rejects. */
  readonly failure: Promise<string | undefined>;
}

interface ProgramOptions {
  /** Exit code 1 is no failure if the program has printed errors, and all of them match this. */
  readonly harmless?: RegExp;
}

export function startProgram(
  [program = '', ...args]: readonly string[],
  signal: AbortSignal,
  { harmless }: ProgramOptions = {},
): RunningProgram {
  const env = { PATH: process.env['PATH'], LC_ALL: 'C' };
  const child = requireStdio(spawn(program, args, { env, signal, killSignal: 'SIGKILL', stdio: ['ignore', 'pipe', 'pipe'] }));
  let message = '';
  let hasHarmlessErrors = false;
  child.on('error', (error) => {
    message ||= error.message;
  });
  if (!child.stdout || !child.stderr) throw new Error(`failed to start ${program}`);
  createInterface(child.stderr).on('line', (line) => {
    if (harmless?.test(line)) hasHarmlessErrors = true;
    else message ||= line.slice(0, errorTextMax);
  });
  const { stdout } = child;
  const failure = new Promise<string | undefined>((resolve) => {
    // A killed program does not exit while it waits for a disk that hangs, so an abort does not wait for it.
    child.once('error', () => {
      if (!signal.aborted) return;
      stdout.on('error', () => {}).destroy(signal.reason); // Its reader gets the error, and so does the caller through `failure`.
      resolve(message);
    });
    child.once('close', (code, ending) => {
      const hasSucceeded = code === 0 || (code === 1 && hasHarmlessErrors && message === '');
      resolve(hasSucceeded ? undefined : message || `${program} ended with ${ending ?? code}`);
    });
  });
  return { stdout, failure };
}

/** Runs a program that prints nothing. */
export async function runProgram(command: readonly string[], signal: AbortSignal): Promise<void> {
  const { stdout, failure } = startProgram(command, signal);
  stdout.resume();
  const message = await failure;
  signal.throwIfAborted();
  if (message !== undefined) throw new Error(message);
}
