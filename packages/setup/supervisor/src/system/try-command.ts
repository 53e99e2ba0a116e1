import { execFile } from 'node:child_process';
import { isRoot } from './unshare-flags.js';

/**
 * The timeout of a command that tests for a feature. It is generous, because a timeout on a busy machine
 * would report a working feature as missing.
 */
export const trialTimeoutMs = 60_000;

export interface TrialResult {
  readonly output: string;
  /** The first line of the error; undefined if the command succeeded. */
  readonly error?: string;
}

export function runTrial([program = '', ...args]: readonly string[]): Promise<TrialResult> {
  return new Promise((resolve) => {
    execFile(program, args, { timeout: trialTimeoutMs }, (error, output, stderr) => {
      resolve(error === null ? { output } : { output, error: stderr.trim().split('\n')[0] || error.message });
    });
  });
}

/** The command, wrapped so that it runs as root of an empty network namespace. */
export function inNetworkNamespace(...command: readonly string[]): readonly [string, ...string[]] {
  return ['unshare', ...(isRoot() ? [] : ['--user', '--map-root-user']), '--net', '--', ...command];
}
