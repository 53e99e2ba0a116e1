import { hasReason, type KubernetesObject, StatusError } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { applyTarget, type Target } from '@flotilla/cluster';
import { ignoreForbidden, kindOf, nameIn, type Session, withField } from '@flotilla/records';
import { readIfAsWritten } from './administered.ts';
import { applyWanted } from './apply.ts';
import type { Wanted } from './step.ts';
import { typeDefinedBy } from './targets.ts';

/** What the checks of one release share and collect. */
export interface Checks {
  readonly session: Session;
  readonly targets: readonly Target[];
  readonly warnings: string[];
  readonly unchecked: string[];
  /** What the user may not read. */
  readonly hidden: string[];
}

/**
 * Has the API server check an object, without storing it.
 * @returns the object as it would be stored, or undefined if that depends on something that the release has yet to create
 * @throws StatusError or ConfigError if the object would be rejected
 */
export async function dryRun(checks: Checks, target: Wanted, keepsReplicas = false): Promise<KubernetesObject | undefined> {
  const { session, targets, warnings, unchecked } = checks;
  const name = nameIn(session.home, target);
  try {
    const result = await applyWanted(session, target, { dryRun: true, keepsReplicas });
    warnings.push(...result.warnings.map((warning) => `${name}: ${warning}`));
    return result.after;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;

    const unchanged = hasReason(error, 'Forbidden') ? await readIfAsWritten(session, target) : undefined;
    if (unchanged !== undefined) return unchanged;

    const definition = targets.find(({ object }) => typeDefinedBy(object, target.object) !== undefined);
    if (definition !== undefined && !hasReason(error, 'Forbidden') && (await isChanging(session, definition))) {
      unchecked.push(`${name}, because this release creates or changes its CRD`);
      return undefined;
    }

    if (hasReason(error, 'NotFound') && error.details?.kind === 'namespaces') return dryRunWithoutNamespace(checks, target);

    const needed = targets.find((other) => other !== target && isReportedMissing(error, other));
    if (needed === undefined) throw error;
    unchecked.push(`${name}, because it needs ${nameIn(session.home, needed)} of this release`);
    return undefined;
  }
}

async function isChanging({ client, signal }: Session, definition: Target): Promise<boolean> {
  return (await applyTarget(client, definition, { dryRun: true, signal })).outcome !== 'unchanged';
}

/** Admission plugins and RBAC name a missing object only in their message. */
function isReportedMissing(error: StatusError, { type, name }: Target): boolean {
  const message = error.message.toLowerCase();
  const isAboutAbsence = hasReason(error, 'Forbidden', 'NotFound') && /not found|was found/.test(message);
  return isAboutAbsence && message.includes(type.kind.toLowerCase()) && message.split(/[\s"]+/).includes(name);
}

/** Validates the object in the namespace `default`, whose quotas and policies do not count. */
async function dryRunWithoutNamespace(checks: Checks, target: Target): Promise<undefined> {
  const { session, targets, unchecked } = checks;
  const { namespace = '' } = target;
  if (!targets.some((other) => kindOf(other) === 'Namespace' && other.name === namespace))
    throw new ConfigError(`namespace ${namespace} does not exist`);

  // A node port or a cluster IP that is taken is invalid in any namespace, so those errors count too.
  await dryRunCreation(session, { ...target, namespace: 'default' }).catch(ignoreForbidden);
  unchecked.push(`whether the cluster's policies object to this release, because the namespace ${namespace} does not exist yet`);
  return undefined;
}

/** Validates an object as a new one. The server does that before it notices that the name is taken. */
export async function dryRunCreation({ client, signal }: Session, { type, namespace, object }: Target): Promise<void> {
  await client
    .resource(type)
    .create(withField(object, ['metadata', 'namespace'], namespace), { dryRun: true, fieldValidation: 'Strict', signal })
    .catch((error: unknown) => {
      if (!hasReason(error, 'AlreadyExists')) throw error;
    });
}
