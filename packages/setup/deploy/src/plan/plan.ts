import { hasReason, type Job, type Persisted, StatusError } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import type { Target } from '@flotilla/cluster';
import { identityOf, isConfiguration, isJob, kindOf, nameIn } from '../objects.js';
import { readLive, type Session } from '../session.js';
import { checkDependencies, isCustom } from './dependencies.js';
import type { Checks } from './dry-run.js';
import { memoryLimitProblems } from './memory-limits.js';
import { plainStep, planConfiguration, planJob, planOther } from './plan-object.js';
import { checkRouting } from './routing.js';
import type { Plan, Step } from './step.js';

/** Bounds the requests that a large release has in flight. */
const batchSize = 16;

/**
 * Decides what happens to each object. It changes nothing.
 * @throws ConfigError with every problem that was found
 */
export async function planRelease(session: Session, targets: readonly Target[]): Promise<Plan> {
  const checks: Checks = { session, targets, warnings: [], unchecked: [], hidden: [] };
  const problems: string[] = [];
  const unreadable: string[] = [];

  const planOne = async (target: Target, plan: (live: Persisted | undefined) => Promise<Step>): Promise<Step> => {
    const name = nameIn(session.home, target);
    let isRead = false;
    try {
      const live = await readLive(session, target);
      isRead = true;
      if (kindOf(target) === 'Secret') session.redactor.addSecret(live);
      if (live?.metadata.deletionTimestamp !== undefined && !isJob(target))
        throw new ConfigError(`${name} is being deleted; wait until it is gone`);

      const step = await plan(live);
      problems.push(...memoryLimitProblems(step));
      return step;
    } catch (error) {
      const isRejection = error instanceof ConfigError || (error instanceof StatusError && !isTransientError(error));
      if (!isRejection || hasReason(error, 'Unauthorized')) throw error;
      if (!isRead && hasReason(error, 'Forbidden')) unreadable.push(name);
      else problems.push(problemText(target, error));
      return plainStep(target, undefined);
    }
  };

  // The workloads' checksums depend on what happens to their configuration.
  const configuration = await inBatches(targets.filter(isConfiguration), (target) =>
    planOne(target, (live) => planConfiguration(checks, target, live)),
  );
  const steps = await inBatches(targets, async (target) => {
    const planned = configuration.find((step) => identityOf(step) === identityOf(target));
    if (planned !== undefined) return planned;
    // The cast is safe, because the object was read from the resource of Jobs.
    if (isJob(target)) return planOne(target, (live) => planJob(checks, target, live as Persisted<Job> | undefined));
    return planOne(target, (live) => planOther(checks, target, live, configuration));
  });

  problems.push(...(await checkDependencies(checks, steps)), ...(await checkRouting(checks, steps)));
  if (unreadable.length > 0)
    problems.push(
      `you may not read ${distinct(unreadable).join(', ')}; release only what you may change, from a file of its own`,
    );
  if (problems.length > 0) throw new ConfigError(['nothing was changed:', ...distinct(problems)].join('\n  '));

  const { warnings, unchecked, hidden } = checks;
  const custom = steps.filter((step) => isCustom(step) && step.action !== 'keep').map((step) => nameIn(session.home, step));
  if (custom.length > 0) unchecked.push(`whether these become ready: ${custom.join(', ')}`);
  if (hidden.length > 0) unchecked.push(`${distinct(hidden).join(', ')}, which you may not read`);
  return { steps, warnings: distinct(warnings), unchecked: distinct(unchecked) };
}

/** Sorts too, because the checks finish in any order. */
function distinct(lines: readonly string[]): readonly string[] {
  return [...new Set(lines)].sort();
}

function problemText({ source }: Target, error: Error): string {
  if (!(error instanceof StatusError)) return error.message;

  // Only the message distinguishes an immutable field from another mistake; the Status has no reason or cause for it.
  const isImmutable = hasReason(error, 'Invalid') && /immutable|updates to \w+ spec|pod updates may not/.test(error.message);
  const advice = isImmutable ? '. Keep the earlier value, or use another name, or delete the object first' : '';
  return `${source}: ${error.message.split('\n')[0]}${advice}`;
}

async function inBatches<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += batchSize)
    results.push(...(await Promise.all(items.slice(start, start + batchSize).map(map))));
  return results;
}
