import { randomBytes } from 'node:crypto';
import { hasReason, type Job, type KubernetesObject, type Persisted } from '@flotilla/api';
import type { Target } from '@flotilla/cluster/internal/apply.js';
import { annotationOf, fieldAt, kindOf, nameIn, rollingKinds, shortName, withAnnotation } from '../objects.js';
import { jobState } from '../wait/readiness.js';
import { earlierRevisionAnnotation, workingRevision } from '../wait/revisions.js';
import { isAutoscaled, listAutoscalers } from './autoscalers.js';
import { changedPaths, changesUnder, describeChanges } from './changes.js';
import { checksumKeyAnnotation, isTracked, withChecksums } from './checksums.js';
import { type Checks, dryRun, dryRunCreation } from './dry-run.js';
import type { Step } from './step.js';

/** A step, and whether it changes the data of a Secret or ConfigMap. */
export type Compared = Step & { readonly changesData: boolean; readonly changesSpec: boolean };

export function plainStep(target: Target, live: Persisted | undefined): Compared {
  return {
    ...target,
    action: live === undefined ? 'create' : 'update',
    live,
    details: [],
    keepsReplicas: false,
    changesTemplate: false,
    changesData: false,
    changesSpec: false,
    changedConfiguration: [],
    earlierRevision: undefined,
  };
}

async function compare(checks: Checks, target: Target, live: Persisted | undefined, keepsReplicas = false): Promise<Compared> {
  const step = { ...plainStep(target, live), keepsReplicas };
  const after = await dryRun(checks, target, keepsReplicas);
  if (live === undefined || after === undefined) return step;

  const paths = changedPaths(live, after);
  return {
    ...step,
    action: paths.length === 0 ? 'keep' : 'update',
    details: describeChanges(paths, live, after),
    changesTemplate: changesUnder(paths, 'spec', 'template'),
    changesData: changesUnder(paths, 'data') || changesUnder(paths, 'binaryData'),
    changesSpec: changesUnder(paths, 'spec'),
  };
}

function withLiveAnnotation(object: KubernetesObject, live: Persisted | undefined, key: string): KubernetesObject {
  const value = annotationOf(live, key);
  return value === undefined ? object : withAnnotation(object, key, value);
}

export async function planConfiguration(checks: Checks, target: Target, live: Persisted | undefined): Promise<Compared> {
  const object = withLiveAnnotation(target.object, live, checksumKeyAnnotation);
  const step = await compare(checks, { ...target, object }, live);

  // New data gets a new key, so that the checksum also changes when a release undoes an edit that was made by hand.
  const hasKey = annotationOf(object, checksumKeyAnnotation) !== undefined;
  const needsKey = hasKey ? step.changesData : isTracked(target, checks.targets);
  if (!needsKey) return step;

  const keyed = withAnnotation(object, checksumKeyAnnotation, randomBytes(16).toString('hex'));
  if (step.action !== 'keep') return { ...step, object: keyed };
  return { ...step, object: keyed, action: 'update', details: ['annotations'] };
}

export async function planJob(checks: Checks, target: Target, live: Persisted<Job> | undefined): Promise<Step> {
  if (fieldAt(target.object, 'spec', 'ttlSecondsAfterFinished') !== undefined) {
    const name = nameIn(checks.session.home, target);
    checks.warnings.push(`${name} has ttlSecondsAfterFinished, so every release after that time runs it again`);
  }
  if (live === undefined) return compare(checks, target, live);

  const step = await compare(checks, target, live).catch((error: unknown) => {
    // Most of a Job is immutable. If the manifest is wrong in another way, the check of its creation says so.
    if (!hasReason(error, 'Invalid')) throw error;
    return { ...plainStep(target, live), changesSpec: true };
  });

  const state = jobState(live);
  const isGoing = live.metadata.deletionTimestamp !== undefined;
  if (step.changesSpec || state === 'failed' || isGoing) {
    await dryRunCreation(checks.session, target);
    if (isGoing) return { ...step, action: 'replace', details: ['its earlier run is being deleted'] };
    if (!step.changesSpec) return { ...step, action: 'replace', details: ['its last run failed'] };
    return { ...step, action: 'replace', details: [state === 'running' ? 'changed; after its current run' : 'changed'] };
  }
  return state === 'running' ? { ...step, action: 'await', details: ['has not finished'] } : step;
}

/** @param configuration the steps of the release's Secrets and ConfigMaps */
export async function planOther(
  checks: Checks,
  target: Target,
  live: Persisted | undefined,
  configuration: readonly Compared[],
): Promise<Step> {
  const { session, targets } = checks;
  const { object, outdated, untracked } = withChecksums(target, live, configuration);
  if (live === undefined) return compare(checks, { ...target, object }, live);

  const isScalable = fieldAt(live, 'spec', 'replicas') !== undefined;
  const keepsReplicas = isScalable && isAutoscaled(target, live, await listAutoscalers(session, target.namespace, targets));
  const carried = withLiveAnnotation(object, live, earlierRevisionAnnotation);
  const step = await compare(checks, { ...target, object: carried }, live, keepsReplicas);
  if (!rollingKinds.includes(kindOf(target))) return step;

  const changing = configuration.filter((other) => other.changesData && other.namespace === target.namespace).map(shortName);
  const changedConfiguration = [...outdated, ...untracked.filter((name) => changing.includes(name))];
  const details = [...step.details, ...changedConfiguration.map((name) => `${name} changed`)];
  if (details.length === 0 && untracked.length > 0) details.push(`tracks ${untracked.join(', ')} from now on`);

  const { revision, isCurrent } = await workingRevision(session, target, live);
  const earlierRevision = isCurrent && !step.changesTemplate ? undefined : revision;
  const described = { ...step, details, changedConfiguration, earlierRevision };
  if (!step.changesTemplate || revision === undefined) return described;
  return { ...described, object: withAnnotation(carried, earlierRevisionAnnotation, revision) };
}
