import { matchesLabelSelector } from '@flotilla/api';
import type { KubeObject } from '../api/api.ts';
import { countText, type Resource } from '../api/resources.ts';
import { podSelectorOf } from '../objects/relations.ts';
import { totalOf, usePodMetrics } from '../tables/pod-usage-columns.ts';
import { bytesText, coresText } from './usage-values.ts';

const workloads: readonly string[] = ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs'];

/** What the pods of a workload use together. */
export function WorkloadUsage({ resource, object }: { readonly resource: Resource; readonly object: KubeObject }) {
  const isWorkload = ['apps', 'batch'].includes(resource.group) && workloads.includes(resource.plural);
  const selector = isWorkload ? podSelectorOf(resource, object) : undefined;
  const { items = [] } = usePodMetrics(selector && object.metadata.namespace);
  const own = items.filter(({ metadata }) => matchesLabelSelector(selector, metadata.labels));
  if (own.length === 0) return null;
  return (
    <section aria-label="Resource usage">
      <h2>Resource usage</h2>
      {`${countText(own.length, 'pod')}: memory ${bytesText(totalOf(own, 'memory'))}, CPU ${coresText(totalOf(own, 'cpu'))}`}
    </section>
  );
}
