import { execFile } from 'node:child_process';
import { credentialProgramTimeoutMs, stderrCharsMax } from '../limits.js';

export interface ProgramResult {
  /** May hold secrets: never logged. */
  readonly stdout: string;
  readonly failure: string | undefined;
}

/** Runs a credential helper or provider, without a shell. */
export function runCredentialProgram(
  file: string,
  args: readonly string[],
  input: string,
  env: NodeJS.ProcessEnv,
): Promise<ProgramResult> {
  return new Promise((resolve) => {
    const child = execFile(
      file,
      args,
      { env, timeout: credentialProgramTimeoutMs, killSignal: 'SIGKILL' },
      (error, stdout, stderr) => {
        let why = `failed (${error?.code}) ${stderr}`;
        if (error?.code === 'ENOENT') why = 'is not installed';
        else if (error?.killed) why = 'timed out';
        resolve({ stdout, failure: error === null ? undefined : `${file} ${why}`.trim().slice(0, stderrCharsMax) });
      },
    );
    child.stdin?.on('error', () => {}).end(input); // if the program closes stdin early, its exit status reports the failure
  });
}

/** Parses JSON that contains secrets. It replaces the error from `JSON.parse`, which would quote the input. */
export function parseSecretJson<T>(text: string, what: string): Partial<T> {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    throw new Error(`${what} is not valid JSON`);
  }
}
