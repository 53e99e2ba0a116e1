import { matchesLabelSelector } from '@flotilla/api';
import { useEffect, useMemo } from 'preact/hooks';
import type { KubeObject } from '../api/api.ts';
import { type Resource, resourceOf } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { liveTable } from '../tables/live-table.ts';
import { podSelectorOf, type Relations, relationsOf } from './relations.ts';

const everyMs = 15_000;

/** An object's relations. They are read again when it changes, when a pod that it selects comes or goes, and at an interval. */
export function useRelations(resource: Resource, object: KubeObject): Relations | undefined {
  const { namespace, uid, resourceVersion } = object.metadata;
  const selector = podSelectorOf(resource, object);
  const pods = resourceOf('', 'pods');
  const table = selector && pods && liveTable(pods, namespace);
  useEffect(() => table?.use(), [table]);

  const selected = useMemo(
    () =>
      [...(table?.rows.values() ?? [])]
        .flatMap(({ object: { metadata } }) => (selects(selector, metadata.labels) ? metadata.uid : []))
        .join(),
    [table?.version.value, resourceVersion],
  );
  return useLoad(uid ?? '', () => relationsOf(resource, object), everyMs, `${resourceVersion} ${selected}`).value;
}

/** A custom resource's selector has not been validated as a label selector. */
const selects: typeof matchesLabelSelector = (selector, labels) => {
  try {
    return matchesLabelSelector(selector, labels);
  } catch {
    return false;
  }
};
