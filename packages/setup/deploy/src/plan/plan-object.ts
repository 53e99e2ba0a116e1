import { randomBytes } from 'node:crypto';
import { hasReason, type Job, type KubernetesObject, type Persisted } from '@flotilla/api';
import type { Target } from '@flotilla/cluster';
import { annotationOf, fieldAt, isWorkload, kindOf, nameIn, rollingKinds, shortName, withAnnotation } from '../objects.js';
import { observe } from '../wait/observe.js';
import { jobState } from '../wait/readiness.js';
import { listRevisions } from '../wait/revisions.js';
import { isAutoscaled, listAutoscalers } from './autoscalers.js';
import { changedPaths, changesRecord, changesUnder, describeChanges, withoutBookkeeping } from './changes.js';
import { checksumKeyAnnotation, isTracked, withChecksums } from './checksums.js';
import { type Checks, dryRun, dryRunCreation } from './dry-run.js';
import type { Step } from './step.js';
import { earlierRevisionAnnotation, noRevision, revisionToReturnTo } from './way-back.js';

export function plainStep(target: Target, live: Persisted | undefined): Step {
  return {
    ...target,
    action: live === undefined ? 'create' : 'update',
    live,
    result: undefined,
    details: [],
    keepsReplicas: false,
    changesTemplate: false,
    changesOutsideTemplate: false,
    changesData: false,
    changesSpec: false,
    changedConfiguration: [],
    earlierRevision: undefined,
    isAtEarlierRevision: false,
  };
}

async function compare(checks: Checks, target: Target, live: Persisted | undefined, keepsReplicas = false): Promise<Step> {
  const after = await dryRun(checks, target, keepsReplicas);
  const step = { ...plainStep(target, live), keepsReplicas, result: after };
  if (live === undefined || after === undefined) return step;

  const paths = changedPaths(live, after);
  if (paths.length === 0 && changesRecord(live, after)) return { ...step, details: ['annotations'] };
  return {
    ...step,
    action: paths.length === 0 ? 'keep' : 'update',
    details: describeChanges(paths, live, after),
    changesTemplate: changesUnder(paths, 'spec', 'template'),
    changesOutsideTemplate: withoutBookkeeping(paths).some((path) => !changesUnder([path], 'spec', 'template')),
    changesData: changesUnder(paths, 'data') || changesUnder(paths, 'binaryData'),
    changesSpec: changesUnder(paths, 'spec'),
  };
}

function withLiveAnnotation(object: KubernetesObject, live: Persisted | undefined, key: string): KubernetesObject {
  const value = annotationOf(live, key);
  return value === undefined ? object : withAnnotation(object, key, value);
}

export async function planConfiguration(checks: Checks, target: Target, live: Persisted | undefined): Promise<Step> {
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
  const isBeingDeleted = live.metadata.deletionTimestamp !== undefined;
  if (step.changesSpec || state === 'failed' || isBeingDeleted) {
    await dryRunCreation(checks.session, target);
    if (isBeingDeleted) return { ...step, action: 'replace', details: ['its earlier run is being deleted'] };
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
  configuration: readonly Step[],
): Promise<Step> {
  if (!rollingKinds.includes(kindOf(target))) {
    const step = await compare(checks, target, live, await keepsReplicas(checks, target, live));
    if (isWorkload(step) && step.changesTemplate)
      checks.warnings.push(`${nameIn(checks.session.home, step)} keeps its running pods; only a Deployment would replace them`);
    return step;
  }

  const { object, outdated, untracked } = withChecksums(target, live, configuration);
  if (live === undefined)
    return compare(checks, { ...target, object: withAnnotation(object, earlierRevisionAnnotation, noRevision) }, live);

  const carried = withLiveAnnotation(object, live, earlierRevisionAnnotation);
  const step = await compare(checks, { ...target, object: carried }, live, await keepsReplicas(checks, target, live));

  const changing = configuration.filter((other) => other.changesData && other.namespace === target.namespace).map(shortName);
  const changedConfiguration = [...outdated, ...untracked.filter((name) => changing.includes(name))];
  const effect = step.changesTemplate ? 'restart for' : 'no restart for';
  const details = [...step.details];
  if (changedConfiguration.length > 0) details.push(`${effect} ${changedConfiguration.join(', ')}`);
  if (details.length === 0 && untracked.length > 0)
    details.push(`${step.changesTemplate ? 'restart once, to track' : 'track'} ${untracked.join(', ')}`);

  return withWayBack(checks, { ...step, details, changedConfiguration }, live);
}

async function keepsReplicas(
  { session, targets, hidden }: Checks,
  target: Target,
  live: Persisted | undefined,
): Promise<boolean> {
  if (live === undefined || fieldAt(live, 'spec', 'replicas') === undefined) return false;

  const autoscalers = await listAutoscalers(session, target.namespace, targets);
  if (autoscalers === undefined) hidden.push('autoscalers');
  return isAutoscaled(target, live, autoscalers);
}

async function withWayBack({ session, hidden }: Checks, step: Step, live: Persisted): Promise<Step> {
  const [revisions = [], observation] = await Promise.all([listRevisions(session, step, live), observe(session, step, live)]);
  if (observation.pods === undefined) hidden.push('pods');

  const revision = revisionToReturnTo(live, revisions, observation, step.changesTemplate);
  const isAtEarlierRevision = revision === revisions.at(-1)?.id;
  const hasWayBack = revision !== noRevision && (step.changesTemplate || !isAtEarlierRevision);
  const object = step.changesTemplate ? withAnnotation(step.object, earlierRevisionAnnotation, revision) : step.object;
  return { ...step, object, earlierRevision: hasWayBack ? revision : undefined, isAtEarlierRevision };
}
