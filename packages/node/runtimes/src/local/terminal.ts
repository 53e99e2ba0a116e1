import { spawnSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { type CommandEnd, RuntimeError, type TerminalSize } from '../runtime.js';
import { PtyMaster } from './pty-master.js';
import { findSpawnError } from './spawn-error.js';

export interface TerminalCommand {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** True if the command relays to a terminal of its own, so this outer terminal must not echo input or translate output. */
  readonly rawTerminal?: boolean;
}

/** A program in a session of its own on a pseudo-terminal. */
export interface Terminal {
  readonly pid: number;
  /** Ends when the program has ended. */
  readonly output: Readable;
  readonly ended: Promise<CommandEnd & { readonly signal: number | undefined }>;
  /** Resolves when the terminal has accepted all the data, or is closed. */
  write(data: Buffer): Promise<void>;
  resize(size: TerminalSize): void;
  /** Sends SIGHUP. */
  hangUp(): void;
}

/** @throws RuntimeError when there is no such program */
export async function spawnTerminal({ argv, env, cwd, rawTerminal }: TerminalCommand): Promise<Terminal> {
  const [file = '', ...args] = argv;
  const problem = findSpawnError(file, cwd, env['PATH'] ?? '');
  if (problem !== undefined) throw new RuntimeError(problem);
  // Load node-pty on demand, because it is a native addon that most containers never need.
  const { spawn } = await import('@lydell/node-pty');
  const pty = spawn(file, args, { name: env['TERM'] ?? 'xterm', cwd, env: { TERM: 'xterm', ...env }, encoding: null });
  if (rawTerminal && 'ptsName' in pty) spawnSync('stty', ['-F', String(pty.ptsName), 'raw', '-echo', '-iexten'], { env });
  const output = new Readable({ read: () => pty.resume() });
  // With no encoding the data are buffers, whatever the type says.
  pty.onData((data: string | Buffer) => {
    if (!output.push(data)) pty.pause();
  });
  const master = new PtyMaster(pty, (data) => output.push(data));
  const ended = new Promise<CommandEnd & { signal: number | undefined }>((resolve) => {
    pty.onExit(({ exitCode, signal }) => {
      output.push(null);
      const killedBy = signal === undefined || signal === 0 ? undefined : signal;
      resolve({ exitCode: killedBy === undefined ? exitCode : 128 + killedBy, signal: killedBy });
    });
  });
  return {
    pid: pty.pid,
    output,
    ended,
    write: (data) => master.write(data),
    resize: ({ width, height }) => pty.resize(width, height),
    hangUp: () => pty.kill('SIGHUP'),
  };
}
