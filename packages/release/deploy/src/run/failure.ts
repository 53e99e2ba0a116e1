import { errorMessage } from '@flotilla/base';
import { countAt, isJob, kindOf, nameIn, type Session, shortName, textAt } from '@flotilla/records';
import { type Fix, renderReport } from '@flotilla/why';
import type { Step } from '../plan/step.ts';
import { lacksProbe } from '../wait/judge.ts';
import { NotReadyError } from '../wait/problems.ts';

const findingsMax = 2;

/** What failed, and why. */
export function causeLines(session: Session, error: unknown): readonly string[] {
  const { redactor } = session;
  if (!(error instanceof NotReadyError)) return [`Error: ${redactor.message(errorMessage(error))}`];

  const findings = error.findings.slice(0, findingsMax).map((found) => ({
    ...found,
    cause: redactor.message(found.cause),
    evidence: found.evidence.map((line) => redactor.message(line)),
    fix: { ...forThisCluster(session, found.fix), text: redactor.message(found.fix.text) },
  }));
  const rendered = renderReport({ summary: '', findings, skipped: [] }).filter((piece) => typeof piece === 'string');
  const lines = [`Error: ${error.message}`, '', ...rendered.slice(0, -1), ...noteLines(session, error)];
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}

/** Makes a suggested `flotilla logs` select this release's cluster. */
function forThisCluster(session: Session, fix: Fix): Fix {
  const [, namespace, quotedArguments] = /^flotilla logs -n ([a-z0-9-]+) (.+)$/.exec(fix.command ?? '') ?? [];
  if (namespace === undefined) return fix;
  return { ...fix, command: `${session.command('logs', '-n', namespace)} ${quotedArguments}` };
}

function noteLines(session: Session, { subject, observation, isTimeout }: NotReadyError): readonly string[] {
  if (observation === undefined) return [];
  const { object, pods, readiness } = observation;
  const name = nameIn(session.home, subject);
  const commandOn = (verb: string) => session.command(verb, '-n', subject.namespace ?? '', shortName(subject));
  const lines: string[] = [];

  if (pods === undefined)
    lines.push(`You may not see its pods or their logs. Someone who may finds the cause with: ${commandOn('why')}`);
  if (isTimeout) lines.push('If it only needs more time, repeat this command with a longer --timeout.');
  if (isJob(subject) && readiness.state === 'waiting')
    lines.push(`${name} has not ended, and the cluster keeps trying to run it. To stop it: ${commandOn('delete')}`);

  const isRolling = kindOf(subject) === 'Deployment.apps' && textAt(object, 'spec', 'strategy', 'type') === 'RollingUpdate';
  const hasHadPods = Number(textAt(object, 'metadata', 'annotations', 'deployment.kubernetes.io/revision')) > 1;
  const hasOnlyNewPods = countAt(object, 'status', 'replicas') === countAt(object, 'status', 'updatedReplicas');
  if (isRolling && hasHadPods && hasOnlyNewPods && lacksProbe(object))
    lines.push(`The earlier pods of ${name} are gone. With a readinessProbe, they would have kept serving.`);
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
