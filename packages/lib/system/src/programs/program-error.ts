import { basename } from 'node:path';
import { errorMessage, hasCode } from '@flotilla/base';

/** A program and its arguments. No shell reads them. */
export type Command = readonly string[];

export interface ProgramOutput {
  readonly stdout: string;
  readonly stderr: string;
}

export interface ProgramExit {
  /** Null if a signal ended the program. */
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** A program could not start, did not exit with 0, or was killed for exceeding a limit. */
export class ProgramError extends Error {
  override readonly name: string = 'ProgramError';
}

/** A program could not start. Its `code` is the system's, such as `ENOENT` if it is not installed. */
export class ProgramNotStarted extends ProgramError {
  override readonly name = 'ProgramNotStarted';
  readonly code: string | undefined;

  constructor(program: string, cause: NodeJS.ErrnoException) {
    super(whyNotStarted(program, cause), { cause });
    this.code = cause.code;
  }
}

function whyNotStarted(program: string, cause: unknown): string {
  if (hasCode(cause, 'ENOENT')) return `${program} is not installed`;
  if (hasCode(cause, 'EMFILE', 'ENFILE'))
    return `cannot start ${program}: too many open files; raise the limit ("ulimit -n") or fs.file-max`;
  return `cannot start ${program}: ${errorMessage(cause)}`;
}

/** A program exited with a code other than 0, or another process sent it a signal. */
export class ProgramFailed extends ProgramError implements ProgramExit, ProgramOutput {
  override readonly name = 'ProgramFailed';
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The standard error, or else how the program ended. Unlike the message, it does not repeat the command. */
  readonly detail: string;
  readonly #output: ProgramOutput;

  constructor(command: Command, { exitCode, signal }: ProgramExit, output: ProgramOutput) {
    const detail = output.stderr.trim() || (signal === null ? `exit code ${exitCode}` : `ended by ${signal}`);
    super(`${command.join(' ')} failed: ${detail}`);
    this.exitCode = exitCode;
    this.signal = signal;
    this.detail = detail;
    this.#output = output;
  }

  /** Empty if it was streamed. It is a getter, so that a logged error does not include it: it may be large, or secret. */
  get stdout(): string {
    return this.#output.stdout;
  }

  get stderr(): string {
    return this.#output.stderr;
  }
}

/** A program was killed because it did not finish, or made no progress, in time. */
export class ProgramTimedOut extends ProgramError {
  override readonly name = 'ProgramTimedOut';
  readonly waitedMs: number;
  /** Resolves when the process has gone. SIGKILL does not end a process in uninterruptible sleep, so that may be never. */
  readonly exited: Promise<void>;

  constructor(program: string, waitedMs: number, exited: Promise<void>, symptom = 'did not finish within') {
    super(`${program} ${symptom} ${waitedMs / 1_000} s`);
    this.waitedMs = waitedMs;
    this.exited = exited;
  }
}

export function tooMuchOutput([program = '']: Command, bytesMax: number): ProgramError {
  return new ProgramError(`${basename(program)} printed more than the limit of ${bytesMax} bytes`);
}

/** What went wrong, for a message that already names the command. */
export function failureDetail(error: unknown): string {
  return error instanceof ProgramFailed ? error.detail : errorMessage(error);
}
