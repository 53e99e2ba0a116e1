import { type Job, type Persisted, StatusError } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import type { Target } from '@flotilla/cluster/internal/apply.js';
import { isConfiguration, isJob, kindOf, nameIn } from '../objects.js';
import type { Session } from '../session.js';
import { type Checks, readLive } from './dry-run.js';
import { type Compared, plainStep, planConfiguration, planJob, planOther } from './plan-object.js';
import type { Plan, Step } from './step.js';

/** Bounds the requests that a large release has in flight. */
const batchSize = 16;

/**
 * Decides what happens to each object. It changes nothing.
 * @throws ConfigError with every problem that was found
 */
export async function planRelease(session: Session, targets: readonly Target[]): Promise<Plan> {
  const checks: Checks = { session, targets, warnings: [], unchecked: [] };
  const problems: string[] = [];

  const planOne = async <S extends Step>(target: Target, plan: (live: Persisted | undefined) => Promise<S>) => {
    try {
      const live = await readLive(session, target);
      if (kindOf(target) === 'Secret') session.redactor.addSecret(live);
      if (live?.metadata.deletionTimestamp !== undefined && !isJob(target))
        throw new ConfigError(`${nameIn(session.home, target)} is being deleted; wait until it is gone`);
      return await plan(live);
    } catch (error) {
      const isRejection = error instanceof ConfigError || (error instanceof StatusError && !isTransientError(error));
      if (!isRejection) throw error;
      problems.push(problemText(target, error));
      return plainStep(target, undefined);
    }
  };

  const configuration: readonly Compared[] = await inBatches(targets.filter(isConfiguration), (target) =>
    planOne(target, (live) => planConfiguration(checks, target, live)),
  );
  const isSame = (a: Target, b: Target) => a.type.kind === b.type.kind && a.name === b.name && a.namespace === b.namespace;
  const steps = await inBatches(targets, async (target): Promise<Step> => {
    const planned = configuration.find((step) => isConfiguration(target) && isSame(step, target));
    if (planned !== undefined) return planned;
    // The cast is safe, because the object was read from the resource of Jobs.
    if (isJob(target)) return planOne(target, (live) => planJob(checks, target, live as Persisted<Job> | undefined));
    return planOne(target, (live) => planOther(checks, target, live, configuration));
  });

  if (problems.length > 0) throw new ConfigError(['nothing was changed:', ...[...new Set(problems)].sort()].join('\n  '));
  return { steps, warnings: [...new Set(checks.warnings)].sort(), unchecked: [...new Set(checks.unchecked)].sort() };
}

function problemText({ source }: Target, error: Error): string {
  return error instanceof StatusError ? `${source}: ${error.message}` : error.message;
}

async function inBatches<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += batchSize)
    results.push(...(await Promise.all(items.slice(start, start + batchSize).map(map))));
  return results;
}
