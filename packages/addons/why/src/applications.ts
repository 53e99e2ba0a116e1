import { applicationMarkOf, type ResourceType, resourceTypes } from '@flotilla/api';
import { type Finding, refKey, refOf } from './finding.ts';
import { routeTypes } from './kinds/route.ts';
import type { View } from './view.ts';

/** An application of `flotilla deploy`, with the problems that harm it. */
export interface ApplicationFindings {
  readonly namespace: string;
  readonly name: string;
  readonly findings: readonly Finding[];
}

const { deployments, statefulSets, daemonSets, cronJobs, jobs, pods, services, ingresses, persistentVolumeClaims } =
  resourceTypes;
// The cast is safe, because only the objects' metadata is read.
const memberTypes = [
  ...[deployments, statefulSets, daemonSets, cronJobs, jobs, pods, services, ingresses, persistentVolumeClaims],
  ...routeTypes,
] as readonly ResourceType[];

/**
 * Gives each application the findings that affect one of its objects.
 * @param namespace where the objects are; omit for all namespaces
 */
export function byApplication(view: View, findings: readonly Finding[], namespace?: string): readonly ApplicationFindings[] {
  const members = memberTypes
    .flatMap((type) => view.list(type, namespace) ?? [])
    .flatMap((object) => {
      const mark = applicationMarkOf(object);
      return mark === undefined ? [] : { mark, key: refKey(refOf(object)) };
    });
  const affectedKeys = new Map(findings.map((found) => [found, new Set(found.affected.map(refKey))]));

  return [...Map.groupBy(members, ({ mark }) => `${mark.namespace}/${mark.name}`).values()].flatMap((own) => {
    const harmful = findings.filter((found) => own.some(({ key }) => affectedKeys.get(found)?.has(key)));
    return own[0] === undefined ? [] : { ...own[0].mark, findings: harmful };
  });
}
