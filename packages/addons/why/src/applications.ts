import { applicationMarkOf } from '@flotilla/api';
import { analysers } from './analysers.ts';
import { type Finding, refKey, refOf } from './finding.ts';
import type { View } from './view.ts';

/** An application of `flotilla deploy`, with the problems that harm it. */
export interface ApplicationFindings {
  readonly namespace: string;
  readonly name: string;
  readonly findings: readonly Finding[];
}

/**
 * Gives each application the findings that affect one of its objects.
 * @param namespace where the objects are; omit for all namespaces
 */
export function byApplication(view: View, findings: readonly Finding[], namespace?: string): readonly ApplicationFindings[] {
  const members = analysers
    .flatMap(({ type }) => (type.namespaced ? (view.list(type, namespace) ?? []) : []))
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
