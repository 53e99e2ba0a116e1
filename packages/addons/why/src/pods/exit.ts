import type { ContainerStateTerminated, Pod } from '@flotilla/api';
import type { Finding } from '../finding.ts';
import { lastOutputSeconds } from '../limits.ts';
import { type LastError, lastError } from '../logs/last-error.ts';
import { flag, logsCommand } from '../text.ts';
import { quotable, withheldEvidence } from '../view.ts';
import { serviceVariable } from './service-variable.ts';
import { startFix } from './start-advice.ts';
import type { Cause, Subject } from './subject.ts';

/** The exit codes of a program that was stopped from outside, so that its log does not have the cause. */
const stopSignals: Readonly<Record<number, string>> = { 137: 'SIGKILL', 143: 'SIGTERM' };
const faultSignals: Readonly<Record<number, string>> = { 132: 'SIGILL', 134: 'SIGABRT', 135: 'SIGBUS', 139: 'SIGSEGV' };

export function logEvidence(log: readonly string[] = []): readonly string[] {
  return lastError(log).lastLines.map(asEvidence);
}

/** Continues a sentence about an exit with what the log says. */
export function errorText(error: LastError | undefined): string {
  if (error?.quote === undefined) return '';
  return `${error.isCause ? ':' : ' after it logged:'} ${error.quote}`;
}

export function errorEvidence({ isCause, context, lastLines }: LastError): readonly string[] {
  return (isCause ? context : lastLines).map(asEvidence);
}

export function exitsWithError(subject: Subject, exit: ContainerStateTerminated, restarts: string | undefined): Cause {
  const { view, pod, container, status, title } = subject;
  const isPrevious = status.state?.running !== undefined;
  const sinceTime = lastOutputTime(exit);
  const recent = view.log(pod, container.name, isPrevious, sinceTime);
  const wasSilent = sinceTime !== undefined && recent?.length === 0;
  const log = (wasSilent ? view.log(pod, container.name, isPrevious) : recent) ?? [];

  const error = stopSignals[exit.exitCode] === undefined ? errorOf(subject, exit, recent) : undefined;
  const lines = error?.isCause === true ? errorEvidence(error) : logEvidence(log);
  const variable = error?.quote === undefined ? undefined : serviceVariable(subject, [error.quote, ...error.context]);
  const previous = isPrevious ? [flag('--previous')] : [];

  return {
    reason: 'ContainerFails',
    cause: `${title} exits with code ${exit.exitCode}${errorText(error)}`,
    evidence: [
      variable?.evidence,
      restarts,
      wasSilent ? `It logged nothing in its last ${lastOutputSeconds} seconds.` : undefined,
      recent === undefined ? withheldEvidence(view, pod) : undefined,
      ...lines,
    ],
    fix: variable?.fix ?? exitFix(pod, exit, log, error?.isCause === true),
    command: logsCommand(pod.metadata.namespace, pod.metadata.name, flag('-c', container.name), ...previous),
  };
}

/** From when the output of a run can explain its exit. Undefined if all of it can. */
function lastOutputTime({ startedAt = '', finishedAt = '' }: ContainerStateTerminated): string | undefined {
  const sinceMs = Date.parse(finishedAt) - lastOutputSeconds * 1_000;
  return sinceMs > Date.parse(startedAt) ? new Date(sinceMs).toISOString() : undefined;
}

/** The termination message counts where the log names no cause. */
function errorOf({ view, pod }: Subject, { message = '' }: ContainerStateTerminated, log: readonly string[] = []): LastError {
  const logged = lastError(log);
  if (logged.isCause || message === '') return logged;
  const reported = lastError((quotable(view, pod, message) ?? '').split('\n'));
  return reported.isCause || logged.quote === undefined ? reported : logged;
}

function exitFix(pod: Pod, { exitCode }: ContainerStateTerminated, log: readonly string[], hasCause: boolean): string {
  // runc reports a failed exec in the container's log, because the container has started by then.
  if (log.length === 1 && /^exec \S+: /.test(log[0] ?? '')) return startFix(pod, log[0]);
  if (hasCause) return 'Fix the error that the application logs.';

  const stop = stopSignals[exitCode];
  if (stop !== undefined)
    return `That code usually means ${stop}. To find what stopped it, read the pod's events, and check whether node ${pod.spec.nodeName} was shut down.`;
  const fault = faultSignals[exitCode];
  if (fault !== undefined)
    return `That code usually means ${fault}, a crash in native code. Check that the program and its libraries were built for this image and CPU.`;
  return 'The cause is uncertain. Read the whole log.';
}

export function quotesLog({ evidence }: Finding): boolean {
  return evidence.some((line) => line.startsWith(asEvidence('')));
}

function asEvidence(line: string): string {
  return `log: ${line}`;
}
