import { baselineChecks } from './baseline-checks.js';
import { type Check, type CheckPod, checkedPod, type PodParts, type Violation } from './check.js';
import type { LevelVersion } from './level.js';
import { restrictedChecks } from './restricted-checks.js';

/**
 * Returns a pod's violations of a level in Kubernetes' order: baseline checks, then restricted
 * checks, each sorted by ID.
 */
export function podSecurityViolations({ level, version }: LevelVersion, pod: PodParts): readonly Violation[] {
  if (level === 'privileged') return [];
  const minor = version === 'latest' ? Number.POSITIVE_INFINITY : version;
  const restricted = level === 'restricted' ? restrictedChecks.filter((check) => inVersion(check, minor) !== undefined) : [];
  const overridden = new Set(restricted.map(({ overrides }) => overrides));
  const checks = [...baselineChecks.filter(({ id }) => !overridden.has(id)), ...restricted];
  const checked = checkedPod(pod);
  return checks.flatMap((check) => inVersion(check, minor)?.(checked) ?? []);
}

function inVersion({ versions }: Check, minor: number): CheckPod | undefined {
  return versions.findLast(({ since }) => since <= minor)?.check;
}

/** Formats violations with their details: `reason (detail), reason (detail)`. */
export function violationDetails(violations: readonly Violation[]): string {
  return violations.map(({ reason, detail }) => (detail === '' ? reason : `${reason} (${detail})`)).join(', ');
}

/** Formats violations as a comma-separated list of reasons, without details. */
export function violationReasons(violations: readonly Violation[]): string {
  return violations.map(({ reason }) => reason).join(', ');
}
