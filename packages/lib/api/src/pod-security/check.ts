import type { Container, ObjectMeta, PodSpec } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { containersWithPaths } from '../pods/visit-containers.js';

/** A pod or a pod template. */
export interface PodParts {
  readonly metadata?: Draft<ObjectMeta> | undefined;
  readonly spec?: Draft<PodSpec> | undefined;
}

export interface Violation {
  readonly reason: string;
  readonly detail: string;
}

/** The parts of a pod that a Pod Security check reads. */
export interface CheckedPod {
  readonly annotations: Readonly<Record<string, string | undefined>>;
  readonly spec: Draft<PodSpec>;
  /** All containers of the pod: init containers, then regular ones, then ephemeral ones. */
  readonly containers: readonly Draft<Container>[];
}

export type CheckPod = (pod: CheckedPod) => Violation | undefined;

/** One control of the Pod Security Standards. */
export interface Check {
  /** Kubernetes' check ID. Violations are reported in ID order. */
  readonly id: string;
  /** The ID of the baseline check that this stricter check replaces. */
  readonly overrides?: string;
  /** The check's implementations, in ascending order of the minor version that introduced them. */
  readonly versions: readonly { readonly since: number; readonly check: CheckPod }[];
}

export function checkedPod({ metadata, spec = {} }: PodParts): CheckedPod {
  return {
    annotations: metadata?.annotations ?? {},
    spec,
    containers: containersWithPaths(spec, '').map(([container]) => container),
  };
}

/** Formats strings as a quoted, comma-separated list: `"a", "b"`. */
export function quoted(texts: Iterable<string>): string {
  return [...texts].map((text) => `"${text}"`).join(', ');
}

export function sorted(texts: Iterable<string>): readonly string[] {
  return [...new Set(texts)].sort();
}

export function plural(singular: string, count: number, many = `${singular}s`): string {
  return count === 1 ? singular : many;
}

/** Formats container names for a violation message: `container "a"` or `containers "a", "b"`. */
export function containerNamesText(containers: readonly Draft<Container>[]): string {
  return `${plural('container', containers.length)} ${quoted(containers.map(({ name = '' }) => name))}`;
}

/**
 * Names where a field is set: `pod`, `container "a"` or `pod and containers "a", "b"`. Empty if it
 * is set nowhere.
 */
export function fieldLocationsText(byPod: boolean, containers: readonly Draft<Container>[]): string {
  return [...(byPod ? ['pod'] : []), ...(containers.length > 0 ? [containerNamesText(containers)] : [])].join(' and ');
}

/** Builds a check from a per-container predicate. */
export function containerCheck(
  reason: string,
  isBad: (container: Draft<Container>) => boolean,
  detail: (bad: readonly Draft<Container>[]) => string,
): CheckPod {
  return ({ containers }) => {
    const bad = containers.filter(isBad);
    return bad.length === 0 ? undefined : { reason, detail: detail(bad) };
  };
}

/** Exempts Windows pods from a check of a Linux-only setting. */
export function unlessWindows(check: CheckPod): CheckPod {
  return (pod) => (pod.spec.os?.name === 'windows' ? undefined : check(pod));
}

/** Exempts pods with their own user namespace, whose root user has no privileges on the node. */
export function unlessUserNamespace(check: CheckPod): CheckPod {
  return (pod) => (pod.spec.hostUsers === false ? undefined : check(pod));
}
