import type { Persisted } from '@flotilla/api';
import { annotationOf, isConfiguration, isJob, isWorkload, kindOf, nameIn, shortName, textAt } from '../objects.js';
import { checksumsAnnotation, parseChecksums } from '../plan/checksums.js';
import type { Step } from '../plan/step.js';
import { earlierRevisionAnnotation } from '../plan/way-back.js';
import type { Session } from '../session.js';
import { listRevisions, type Revision } from '../wait/revisions.js';
import { repeating } from './write.js';

interface WayBack {
  readonly step: Step;
  readonly revision: Pick<Revision, 'id' | 'template'>;
}

/** Where a failed release has left the application, and the way back. */
export async function wayBackLines(
  session: Session,
  steps: readonly Step[],
  written: readonly Step[],
): Promise<readonly string[]> {
  const nameOf = (step: Step) => nameIn(session.home, step);
  const lines: string[] = [];

  const skipped = steps.filter((step) => !['keep', 'await'].includes(step.action) && !written.includes(step));
  if (skipped.length > 0) lines.push(`Not applied:    ${skipped.map(nameOf).join(', ')}`);

  const candidates = await Promise.all(steps.map((step) => wayBackOf(session, step, written.includes(step))));
  const ways = candidates.filter((way) => way !== undefined);
  if (ways.length > 0) {
    const revisions = ways.map(({ step, revision }) => `${nameOf(step)}@${revision.id}`);
    lines.push(`To go back:     ${session.command('deploy', '-n', session.home, `--rollback=${revisions.join(',')}`)}`);
  } else {
    lines.push(...withoutRollback(steps, written));
  }

  // An earlier attempt may have changed configuration that this one found unchanged.
  const hasChangedData = (step: Step) =>
    (written.includes(step) && step.changesData) || ways.some((way) => readsOtherData(way, step));
  const configuration = steps.filter((step) => isConfiguration(step) && hasChangedData(step));

  const hasWayBack = (step: Step) => ways.some((way) => way.step === step);
  const isUndone = (step: Step) => hasWayBack(step) && !step.changesOutsideTemplate;
  const remaining = steps.filter((step) => configuration.includes(step) || (written.includes(step) && !isUndone(step)));
  const describe = (step: Step) => {
    if (isJob(step)) return `whatever ${nameOf(step)} did`;
    return hasWayBack(step) ? `${nameOf(step)} apart from its pods` : nameOf(step);
  };
  if (remaining.length > 0) lines.push(`Stays changed:  ${remaining.map(describe).join(', ')}`);
  if (configuration.length > 0)
    lines.push('Every pod that starts from now on reads the changed configuration, until you deploy the earlier files.');
  return lines;
}

function withoutRollback(steps: readonly Step[], written: readonly Step[]): readonly string[] {
  if (written.some((step) => step.changesTemplate && isWorkload(step)))
    return ['To go back:     the cluster has no revision that is known to work; deploy the earlier files'];

  const hasExistingWorkload = steps.some((step) => isWorkload(step) && step.live !== undefined);
  if (written.length === 0 || !hasExistingWorkload) return [];

  const advice = written.some((step) => step.action === 'update') ? 'deploy the earlier files' : 'nothing to do';
  return [`To go back:     ${advice}; the running pods were not replaced`];
}

async function wayBackOf(session: Session, step: Step, isWritten: boolean): Promise<WayBack | undefined> {
  const { earlierRevision: id, live } = step;
  const isStillAtEarlierRevision = !isWritten && step.isAtEarlierRevision;
  if (id === undefined || live === undefined || isStillAtEarlierRevision) return undefined;

  // Offer the command even if the API has just failed. Otherwise check that revisionHistoryLimit has kept the revision.
  const revisions = await listRevisions(session, step, live).catch(() => undefined);
  const revision = revisions === undefined ? { id, template: {} } : revisions.find((candidate) => candidate.id === id);
  return revision && { step, revision };
}

/** Whether the revision to go back to has another checksum for this Secret or ConfigMap than the live workload has. */
function readsOtherData({ step, revision }: WayBack, configuration: Step): boolean {
  const checksumIn = (template: unknown, ...path: readonly string[]) =>
    parseChecksums(textAt(template, ...path, 'metadata', 'annotations', checksumsAnnotation)).get(shortName(configuration));
  const earlier = checksumIn(revision.template);
  const current = checksumIn(step.live, 'spec', 'template');
  return step.namespace === configuration.namespace && earlier !== undefined && earlier !== current;
}

/** Records that a release has succeeded, so that the next one goes back to it. */
export async function confirmRelease(session: Session, steps: readonly Step[]): Promise<void> {
  const { client, signal } = session;
  const patch = { metadata: { annotations: { [earlierRevisionAnnotation]: null } } };
  const confirm = ({ type, name, namespace }: Step): Promise<Persisted> =>
    repeating(session, () => client.resource(type).patch(name, patch, { type: 'merge', namespace, signal }));
  await Promise.all(steps.filter(({ object }) => annotationOf(object, earlierRevisionAnnotation) !== undefined).map(confirm));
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
