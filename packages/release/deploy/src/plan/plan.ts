import { hasReason, type Job, type Persisted, StatusError } from '@flotilla/api';
import { ConfigError, inBatches } from '@flotilla/base';
import { isTransientError } from '@flotilla/client';
import {
  fieldAt,
  findSame,
  holdsData,
  isConfiguration,
  isCustom,
  isJob,
  isWorkload,
  kindOf,
  nameIn,
  readLive,
  type Session,
  shortName,
} from '@flotilla/records';
import { lastAppliedOf } from '../record/snapshot.ts';
import { listAutoscalers, scales } from './autoscalers.ts';
import { checkDependencies } from './dependencies.ts';
import type { Checks } from './dry-run.ts';
import { restartingNodeWarnings } from './ended-services.ts';
import { checkFirstClaim } from './first-claim.ts';
import { foreignFields } from './foreign-fields.ts';
import { gatewaySourceWarnings, withGatewaySources } from './gateway-source.ts';
import { memoryLimitProblems } from './memory-limits.ts';
import { plainStep, planConfiguration, planJob, planOther, planSnapshot, withRepeatedJobs } from './plan-object.ts';
import { prerequisiteProblems } from './prerequisites.ts';
import { checkRivals, type Surroundings } from './rivals.ts';
import { checkRouting } from './routing.ts';
import { losesProtection, lostProtections } from './site-protection.ts';
import type { Plan, Step, Wanted } from './step.ts';

interface Steps {
  readonly steps: readonly Step[];
  /** The steps that the API would reject, each with the reason. */
  readonly rejected: ReadonlyMap<Step, string>;
}

export function newChecks(session: Session, targets: readonly Wanted[]): Checks {
  return { session, targets, warnings: [], unchecked: [], hidden: [] };
}

/**
 * Decides what happens to each object, and checks that the result can work. It changes nothing.
 * @throws ConfigError with every problem that was found
 */
export async function planRelease(session: Session, targets: readonly Wanted[], surroundings: Surroundings): Promise<Plan> {
  const checks = newChecks(session, await withGatewaySources(session, targets));
  const { steps, rejected } = await planSteps(checks, true);
  const accepted = steps.filter((step) => !rejected.has(step));

  const found = await Promise.all([
    checkDependencies(checks, steps),
    checkRouting(checks, steps),
    checkRivals(session, accepted, surroundings),
    ...accepted.map((step) => haltProblems(checks, step)),
  ]);
  const problems = [
    ...rejected.values(),
    ...accepted.flatMap(memoryLimitProblems),
    ...prerequisiteProblems(targets, surroundings.isWhole),
    ...found.flat(),
  ];
  if (problems.length > 0) throw new ConfigError(['nothing was changed:', ...distinct(problems)].join('\n  '));

  await checkFirstClaim(checks, steps);
  const { warnings, unchecked, hidden } = checks;
  for (const step of steps.filter(({ action, isSnapshot }) => action === 'update' && !isSnapshot)) {
    const fields = foreignFields(step);
    if (fields.length > 0) warnings.push(`${nameIn(session.home, step)} keeps what is not in the files: ${fields.join(', ')}`);
  }

  for (const step of steps.filter(losesProtection))
    warnings.push(`${nameIn(session.home, step)} loses the protection of ${lostProtections(step).join(', ')}`);
  warnings.push(...(await restartingNodeWarnings(session, steps)), ...(await gatewaySourceWarnings(session, steps)));

  const custom = steps.filter((step) => isCustom(step) && step.action !== 'keep').map((step) => nameIn(session.home, step));
  if (custom.length > 0) unchecked.push(`whether these become ready: ${custom.join(', ')}`);
  if (hidden.length > 0) unchecked.push(`${distinct(hidden).join(', ')}, which you may not read`);
  return { steps: withRepeatedJobs(steps), warnings: distinct(warnings), unchecked: distinct(unchecked) };
}

/**
 * Compares each object with the cluster.
 * @param restartsReaders see `planSnapshot`
 */
export async function planSteps(checks: Checks, restartsReaders: boolean): Promise<Steps> {
  const { session } = checks;
  const rejected = new Map<Step, string>();

  const planOne = async (target: Wanted, configuration: readonly Step[]): Promise<Step> => {
    const name = nameIn(session.home, target);
    let isRead = false;
    try {
      const live = await readLive(session, target);
      isRead = true;
      if (kindOf(target) === 'Secret') session.redactor.addSecret(live);
      if (live?.metadata.deletionTimestamp !== undefined && !isJob(target))
        throw new ConfigError(`${name} is being deleted; wait until it is gone`);

      if (target.isSnapshot) return await planSnapshot(checks, target, live, configuration, restartsReaders);
      if (isConfiguration(target)) return await planConfiguration(checks, target, live);
      // The cast is safe, because the object was read from the resource of Jobs.
      if (isJob(target)) return await planJob(checks, target, live as Persisted<Job> | undefined, configuration);
      return await planOther(checks, target, live, configuration);
    } catch (error) {
      const isRejection = error instanceof ConfigError || (error instanceof StatusError && !isTransientError(error));
      if (!isRejection || hasReason(error, 'Unauthorized')) throw error;

      const step = plainStep(target, undefined);
      const isHidden = !isRead && hasReason(error, 'Forbidden');
      rejected.set(
        step,
        isHidden
          ? `you may not read ${name}; release only what you may change, from a file of its own`
          : problemText(target, error),
      );
      return step;
    }
  };

  // The workloads' checksums depend on what happens to their configuration.
  const configuration = await inBatches(checks.targets.filter(isConfiguration), (target) => planOne(target, []));
  const steps = await inBatches(
    checks.targets,
    async (target) => findSame(configuration, target) ?? planOne(target, configuration),
  );
  return { steps, rejected };
}

/** A workload that someone has paused or scaled to zero would not run the release. */
async function haltProblems({ session, targets }: Checks, step: Step): Promise<readonly string[]> {
  const { result, namespace = '' } = step;
  if (!isWorkload(step)) return [];
  const object = step.isSnapshot ? lastAppliedOf(step.object) : step.object;

  const name = nameIn(session.home, step);
  if (fieldAt(result, 'spec', 'paused') === true && fieldAt(object, 'spec', 'paused') !== true)
    return [
      `${name} is paused, so it would not get its pods. Resume it: kubectl -n ${namespace} rollout resume ${shortName(step)}`,
    ];

  if (fieldAt(result, 'spec', 'replicas') !== 0 || fieldAt(object, 'spec', 'replicas') === 0) return [];
  if ((await listAutoscalers(session, namespace, targets))?.some((autoscaler) => scales(autoscaler, step))) return [];
  return [`${name} is scaled to zero, so it would run no pods. Scale it up, or state its replicas in its file, which may be 0`];
}

/** Sorts too, because the checks finish in any order. */
function distinct(lines: readonly string[]): readonly string[] {
  return [...new Set(lines)].sort();
}

function problemText(target: Wanted, error: Error): string {
  if (!(error instanceof StatusError)) return error.message;

  // Only the message distinguishes an immutable field from another mistake; the Status has no reason or cause for it.
  const isImmutable = hasReason(error, 'Invalid') && /immutable|updates to \w+ spec|pod updates may not/.test(error.message);
  return `${target.source}: ${error.message.split('\n')[0]}${isImmutable ? `. ${immutableAdvice(target)}` : ''}`;
}

/** Another name, or a deletion, would give a claim or a StatefulSet an empty volume. */
function immutableAdvice(target: Wanted): string {
  if (holdsData(target)) return 'Keep the earlier value, because a new claim would be empty';
  if (kindOf(target) !== 'StatefulSet.apps') return 'Keep the earlier value, or delete the object first';
  return 'Keep the earlier value. To enlarge a volume, change its claim instead of the template. Do not rename the set or its claim templates, because it would start with empty volumes';
}
