import { compareVersions, type GroupVersion } from '@flotilla/api';

export interface Priority {
  readonly group: number;
  readonly version: number;
}

/**
 * Kubernetes' discovery priorities of built-in groups. If a resource name exists in several groups,
 * clients pick the first.
 */
const builtIn: Readonly<Record<string, number>> = {
  'apiregistration.k8s.io': 20_000,
  '': 18_000,
  apps: 17_800,
  'events.k8s.io': 17_750,
  'authentication.k8s.io': 17_700,
  'authorization.k8s.io': 17_600,
  autoscaling: 17_500,
  batch: 17_400,
  'certificates.k8s.io': 17_300,
  'networking.k8s.io': 17_200,
  policy: 17_100,
  'rbac.authorization.k8s.io': 17_000,
  'storage.k8s.io': 16_800,
  'apiextensions.k8s.io': 16_700,
  'admissionregistration.k8s.io': 16_700,
  'scheduling.k8s.io': 16_600,
  'coordination.k8s.io': 16_500,
  'node.k8s.io': 16_300,
  'discovery.k8s.io': 16_200,
  'flowcontrol.apiserver.k8s.io': 16_100,
  'internal.apiserver.k8s.io': 16_000,
  'resource.k8s.io': 16_200,
};

/** Exceptions to the default version priority of 15. */
const versionPriorities: Readonly<Record<string, number>> = {
  '/v1': 1,
  'autoscaling/v2': 30,
  'flowcontrol.apiserver.k8s.io/v1': 21,
  'resource.k8s.io/v1': 21,
};

/** The priority of custom resource groups. */
const custom: Priority = { group: 1_000, version: 100 };

export function localPriority({ group, version }: GroupVersion): Priority {
  const known = Object.hasOwn(builtIn, group) ? builtIn[group] : undefined;
  if (known === undefined) return custom;
  return { group: known, version: versionPriorities[`${group}/${version}`] ?? 15 };
}

/** Sorts by group priority (the highest among the group's versions), then by version priority. */
export function sortByPriority<T extends GroupVersion & { readonly priority: Priority }>(versions: readonly T[]): readonly T[] {
  const groupPriority = new Map<string, number>();
  for (const { group, priority } of versions) {
    groupPriority.set(group, Math.max(priority.group, groupPriority.get(group) ?? 0));
  }
  return [...versions].sort((a, b) => {
    const byGroup = (groupPriority.get(b.group) ?? 0) - (groupPriority.get(a.group) ?? 0);
    if (byGroup !== 0) return byGroup;
    if (a.group !== b.group) return a.group < b.group ? -1 : 1;
    return b.priority.version - a.priority.version || compareVersions(a.version, b.version);
  });
}
