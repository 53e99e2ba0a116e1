import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { programTimeoutMs } from '../limits.js';
import { RuntimeError } from '../runtime.js';
import { defaultPath } from './oci/container-spec.js';

interface ProgramOptions {
  readonly input?: string;
  readonly cwd?: string;
  /** Open file descriptors that the program inherits as descriptors 3, 4 and so on. */
  readonly descriptors?: readonly number[];
  /** Replaces the timeout. */
  readonly signal?: AbortSignal;
}

/** The environment of helper programs. It omits variables such as `NOTIFY_SOCKET`, which an OCI runtime would pass into containers. */
export function programEnvironment(): { readonly PATH: string; readonly LIBMOUNT_FORCE_MOUNT2: string } {
  // Make mount(8) use mount(2): the newer mount API takes at most 256 bytes per option, too few for the layers of an image.
  return { PATH: [process.env['PATH'], defaultPath].filter(Boolean).join(':'), LIBMOUNT_FORCE_MOUNT2: 'always' };
}

/** Every program of that name on PATH and in the system directories. */
export function findPrograms(name: string): readonly string[] {
  const dirs = programEnvironment().PATH.split(':').filter(isAbsolute);
  return dirs.map((dir) => join(dir, name)).filter(existsSync);
}

/**
 * @returns its standard output
 * @throws RuntimeError with its standard error
 */
export function runProgram([file = '', ...args]: readonly string[], options: ProgramOptions = {}): Promise<string> {
  const { input, cwd = '/', descriptors = [] } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(file, args, {
      cwd,
      env: programEnvironment(),
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe', ...descriptors],
      signal: options.signal ?? AbortSignal.timeout(programTimeoutMs),
      killSignal: 'SIGKILL',
    });
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        output[name] += text;
      });
    const fail = (why: string) => reject(new RuntimeError(`${basename(file)} failed: ${why}`));
    child.once('error', (error) => fail(error.message));
    child.once('close', (code, signal) =>
      code === 0 ? resolve(output.stdout) : fail(output.stderr.trim() || `status ${code ?? signal}`),
    );
    child.stdin?.on('error', () => {}).end(input); // if the program closes stdin early, its exit status reports the failure
  });
}
