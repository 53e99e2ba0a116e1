import { errorMessage } from '@flotilla/base';
import type { CommandExit } from '@flotilla/runtimes';

/**
 * Protocols that report a command's result as a Status object. Older ones send plain text on
 * failure and nothing on success.
 */
const statusProtocols: ReadonlySet<string> = new Set(['v4.channel.k8s.io', 'v4.base64.channel.k8s.io', 'v5.channel.k8s.io']);

/** The error stream's payload when a command exits. kubectl derives its exit code from it. */
export function exitStatusText(protocol: string, end: CommandExit): string {
  const message = `command terminated with non-zero exit code: exit status ${end.exitCode}`;
  if (!statusProtocols.has(protocol)) return end.exitCode === 0 ? '' : message;
  if (end.exitCode === 0) return JSON.stringify({ metadata: {}, status: 'Success' });
  const causes = [{ reason: 'ExitCode', message: String(end.exitCode) }];
  return JSON.stringify({ metadata: {}, status: 'Failure', message, reason: 'NonZeroExitCode', details: { causes } });
}

/** The error stream's payload when a command could not be run. */
export function failureText(protocol: string, what: string, error: unknown): string {
  const problem = `${what}: ${errorMessage(error)}`;
  if (!statusProtocols.has(protocol)) return problem;
  const message = `Internal error occurred: ${problem}`;
  const details = { causes: [{ message: problem }] };
  return JSON.stringify({ metadata: {}, status: 'Failure', message, reason: 'InternalError', details, code: 500 });
}
