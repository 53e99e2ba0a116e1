import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { errorTextMax } from './limits.js';

interface RunningProgram {
  readonly stdout: Readable;
  /** Resolves with the error message if the program has failed. Never rejects. */
  readonly failure: Promise<string | undefined>;
}

/** @param descriptors become the program's descriptors 3, 4 and so on */
export function startProgram(
  [program = '', ...args]: readonly string[],
  signal: AbortSignal,
  descriptors: readonly number[] = [],
): RunningProgram {
  const env = { PATH: process.env['PATH'], LC_ALL: 'C' };
  const child = spawn(program, args, { env, signal, killSignal: 'SIGKILL', stdio: ['ignore', 'pipe', 'pipe', ...descriptors] });
  let message = '';
  child.stderr?.setEncoding('utf8').on('data', (more: string) => {
    message = (message + more).slice(0, errorTextMax);
  });
  child.on('error', (error) => {
    message ||= error.message;
  });
  const failure = new Promise<string | undefined>((resolve) =>
    child.once('close', (code, ending) =>
      resolve(code === 0 ? undefined : message.split('\n')[0] || `${program} ended with ${ending ?? code}`),
    ),
  );
  if (child.stdout === null) throw new Error(`failed to start ${program}`);
  return { stdout: child.stdout, failure };
}

/** Runs a program that prints nothing. */
export async function runProgram(
  command: readonly string[],
  signal: AbortSignal,
  descriptors?: readonly number[],
): Promise<void> {
  const { stdout, failure } = startProgram(command, signal, descriptors);
  stdout.resume();
  const message = await failure;
  signal.throwIfAborted();
  if (message !== undefined) throw new Error(message);
}
