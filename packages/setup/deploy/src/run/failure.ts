import { errorMessage } from '@flotilla/base';
import { renderReport } from '@flotilla/why';
import { isConfiguration, isJob, kindOf, nameIn } from '../objects.js';
import type { Step } from '../plan/step.js';
import type { Session } from '../session.js';
import { NotReadyError } from '../wait/wait.js';
import type { Progress } from './run-steps.js';

const findingsMax = 2;

/** What failed, and why. */
export function causeLines(session: Session, error: unknown): readonly string[] {
  const { redactor } = session;
  if (!(error instanceof NotReadyError)) return [`Error: ${redactor.message(errorMessage(error))}`];

  const findings = error.findings.slice(0, findingsMax).map((found) => ({
    ...found,
    cause: redactor.message(found.cause),
    evidence: found.evidence.map((line) => redactor.message(line)),
  }));
  const rendered = renderReport({ summary: '', findings, skipped: [] }).filter((piece) => typeof piece === 'string');
  const lines = [`Error: ${error.message}`, '', ...rendered.slice(0, -1)];

  const { subject, observation, isTimeout } = error;
  if (observation !== undefined && observation.pods === undefined) {
    const command = session.command('why', '-n', subject.namespace ?? '', `${subject.type.kind.toLowerCase()}/${subject.name}`);
    lines.push(`You may not see its pods or their logs. Someone who may finds the cause with: ${command}`);
  }
  if (isTimeout) lines.push('It continues in the cluster. To keep waiting, repeat this command, or raise --timeout.');
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}

/** Where a failed release has left the application, and the way back. */
export function wayBackLines(session: Session, steps: readonly Step[], { written, reached }: Progress): readonly string[] {
  const names = (some: readonly Step[]) => some.map((step) => nameIn(session.home, step)).join(', ');
  const lines: string[] = [];

  const skipped = steps.filter((step) => step.action !== 'keep' && !reached.includes(step));
  if (skipped.length > 0) lines.push(`Not applied:    ${names(skipped)}`);

  const isMoved = (step: Step) => written.includes(step) || !step.changesTemplate;
  const revertible = steps.filter((step) => step.earlierRevision !== undefined && isMoved(step));
  if (revertible.length > 0) {
    const revisions = revertible.map((step) => `${nameIn(session.home, step)}@${step.earlierRevision}`);
    lines.push(`To go back:     ${session.command('deploy', '-n', session.home, `--rollback=${revisions.join(',')}`)}`);
  }

  const remaining = written.filter((step) => !revertible.includes(step) && !isJob(step));
  const jobs = written.filter(isJob);
  const staying = [
    ...remaining.map((step) => nameIn(session.home, step)),
    ...jobs.map((job) => `whatever ${nameIn(session.home, job)} did`),
  ];
  if (staying.length > 0) lines.push(`Stays changed:  ${staying.join(', ')}`);
  if (remaining.some((step) => isConfiguration(step) && step.action === 'update'))
    lines.push('A pod that restarts reads the new configuration. To restore it, deploy the earlier files.');
  return lines;
}

/** A StatefulSet's pods are not restarted for their configuration, because that takes a database down. */
export function restartLines(session: Session, steps: readonly Step[]): readonly string[] {
  const outdated = steps.filter(
    (step) => kindOf(step) === 'StatefulSet.apps' && step.changedConfiguration.length > 0 && !step.changesTemplate,
  );
  return outdated.map((step) => {
    const name = nameIn(session.home, step);
    const command = session.command('deploy', '-n', session.home, `--restart=${name}`);
    return `${name} is not restarted for ${step.changedConfiguration.join(', ')}. To restart it: ${command}`;
  });
}
