import { spawn } from 'node:child_process';
import { hasCode, joinSafe, type SafeText, safe, type TrustedList } from '@flotilla/base';
import { commandTimeoutMs } from './limits.js';

/** A host program failed or is not installed. The message includes its standard error. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  /** True if the command failed because the program is not installed. */
  readonly missing: boolean;

  constructor(message: string, missing = false) {
    super(message);
    this.missing = missing;
  }
}

/** A host program timed out, was killed, or lacked the resources to start. A retry may succeed. */
export class InterruptedCommandError extends CommandError {}

/** An error handler for a command whose failure means "no". It rethrows if the command was interrupted before it could respond. */
export function ignoreUnlessInterrupted(error: unknown): undefined {
  if (error instanceof InterruptedCommandError || !(error instanceof CommandError)) throw error;
}

/**
 * Runs `ip`, `nft` or `conntrack`. To prevent injection, the types accept only literals and validated values
 * as arguments and input.
 * @returns its standard output
 * @throws CommandError
 */
export type RunCommand = <const Args extends readonly string[]>(
  program: string,
  args: TrustedList<Args>,
  input?: SafeText,
) => Promise<string>;

/** Accepts unvalidated text. Only tests use this type; other code gets a `RunCommand`. */
export type RunUnchecked = (program: string, args: readonly string[], input?: string) => Promise<string>;

export const runUnchecked: RunUnchecked = (program, args, input = '') =>
  new Promise((resolve, reject) => {
    const child = spawn(program, args, { timeout: commandTimeoutMs, killSignal: 'SIGKILL', stdio: 'pipe' });
    child.once('error', (error) => {
      const missing = 'code' in error && error.code === 'ENOENT';
      const isExhausted = hasCode(error, 'EAGAIN', 'EMFILE', 'ENFILE');
      if (isExhausted) reject(new InterruptedCommandError(`${program}: ${error.message}`));
      else reject(new CommandError(missing ? `${program} is not installed` : `${program}: ${error.message}`, missing));
    });
    if (child.pid === undefined) return; // It has failed to start, and may have no streams.
    const output: Buffer[] = [];
    let problem = '';
    child.stdout.on('data', (chunk: Buffer) => output.push(chunk));
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      problem = (problem + text).slice(0, messageCharactersMax);
    });
    child.stdin.on('error', () => {}); // Ignore EPIPE, which occurs if the program exits before reading all input.
    child.once('close', (code, signal) => {
      if (code === 0) resolve(Buffer.concat(output).toString());
      else if (signal === 'SIGTERM' || signal === 'SIGKILL')
        reject(new InterruptedCommandError(`${[program, ...args].join(' ')}: timed out or was killed (${signal})`));
      else reject(new CommandError(`${[program, ...args].join(' ')}: ${problem.trim() || `exited with ${signal ?? code}`}`));
    });
    child.stdin.end(input);
  });

/** Truncates errors: nft echoes a rejected line, which may hold thousands of elements. */
const messageCharactersMax = 2_000;

export const runCommand: RunCommand = (program, args, input) => runUnchecked(program, args, input);

/** The input of `nft -f -` or `ip -batch -`. */
export function script(commands: readonly SafeText[]): SafeText {
  return safe`${joinSafe(commands, '\n')}\n`;
}
