import { api, type KubeObject, type ObjectMeta } from './api.js';
import { apiPath, countText, type Resource, resourceOf } from './resources.js';

const strategic = 'application/strategic-merge-patch+json';
const merge = 'application/merge-patch+json';
const evictionRetryMs = 2_000;

export const scalable: readonly string[] = ['deployments', 'statefulsets', 'replicasets', 'replicationcontrollers'];
export const restartable: readonly string[] = ['deployments', 'statefulsets', 'daemonsets'];

function pathOf(resource: Resource, { metadata }: KubeObject): string {
  return apiPath(resource, metadata.namespace, metadata.name);
}

export function scale(resource: Resource, object: KubeObject, replicas: number): Promise<unknown> {
  return api(`${pathOf(resource, object)}/scale`, { method: 'PATCH', contentType: merge, body: { spec: { replicas } } });
}

/** As `kubectl rollout restart`: a new template, so that all pods are made anew, a few at a time. */
export function restart(resource: Resource, object: KubeObject): Promise<unknown> {
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() };
  const body = { spec: { template: { metadata: { annotations } } } };
  return api(pathOf(resource, object), { method: 'PATCH', contentType: strategic, body });
}

const revisionKey = 'deployment.kubernetes.io/revision';

/** The templates that a Deployment had, newest first; the first is today's. */
export async function revisionsOf({ metadata }: KubeObject): Promise<readonly KubeObject[]> {
  const sets = resourceOf('apps', 'replicasets');
  if (sets === undefined) return [];
  const { items } = await api<{ items: readonly KubeObject[] }>(apiPath(sets, metadata.namespace));
  const revision = (set: KubeObject) => Number(set.metadata.annotations?.[revisionKey] ?? 0);
  return items
    .filter((set) => set.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
    .sort((a, b) => revision(b) - revision(a));
}

/** Back to the template of an older ReplicaSet, as `kubectl rollout undo`. */
export function rollBack(resource: Resource, object: KubeObject, set: KubeObject): Promise<unknown> {
  const { 'pod-template-hash': _, ...labels } = set['spec'].template.metadata?.labels ?? {};
  const template = { ...set['spec'].template, metadata: { ...set['spec'].template.metadata, labels } };
  const body = [{ op: 'replace', path: '/spec/template', value: template }];
  return api(pathOf(resource, object), { method: 'PATCH', contentType: 'application/json-patch+json', body });
}

export function cordon(resource: Resource, node: KubeObject, unschedulable: boolean): Promise<unknown> {
  return api(pathOf(resource, node), { method: 'PATCH', contentType: strategic, body: { spec: { unschedulable } } });
}

/** The pods that have to leave a node that is drained: those of DaemonSets and of the node's own files stay. */
export async function leavingPods({ metadata }: KubeObject): Promise<readonly KubeObject[]> {
  const pods = resourceOf('', 'pods');
  if (pods === undefined) return [];
  const { items } = await api<{ items: readonly KubeObject[] }>(`${apiPath(pods)}?fieldSelector=spec.nodeName=${metadata.name}`);
  return items.filter(
    (pod) =>
      !pod.metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet') &&
      pod.metadata.annotations?.['kubernetes.io/config.mirror'] === undefined,
  );
}

/**
 * Sends a node's pods away, as their disruption budgets allow it.
 * @param tell hears of every step
 * @param signal ends it before the next pod; the node stays closed
 */
export async function drain(
  resource: Resource,
  node: KubeObject,
  tell: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  await cordon(resource, node, true);
  const pods = resourceOf('', 'pods');
  if (pods === undefined) return;
  const leaving = await leavingPods(node);
  for (const [index, { metadata }] of leaving.entries()) {
    const { name, namespace } = metadata;
    for (;;) {
      if (signal.aborted)
        return tell(`Stopped after evicting ${index} of ${countText(leaving.length, 'pod')}; the node stays cordoned`);
      tell(`${index + 1} of ${leaving.length}: ${namespace}/${name}`);
      try {
        const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
        await api(`${apiPath(pods, namespace, name)}/eviction`, { method: 'POST', body });
        break;
      } catch (error) {
        const code = (error as { code?: number }).code;
        if (code === 404) break;
        if (code !== 429) throw error;
        tell(`${namespace}/${name} cannot be evicted yet: ${(error as Error).message}`);
        await new Promise((resolve) => setTimeout(resolve, evictionRetryMs));
      }
    }
  }
  tell(`Evicted ${countText(leaving.length, 'pod')}`);
}

/** A Job of a CronJob's template, now, as `kubectl create job --from`. @returns its name */
export async function runNow(cronJob: KubeObject): Promise<string> {
  const { name, namespace, uid } = cronJob.metadata;
  // The template may have a name, which only one Job could take.
  const { metadata: { labels, annotations } = {} as ObjectMeta, spec } = cronJob['spec'].jobTemplate;
  const job = await api(`/apis/batch/v1/namespaces/${namespace}/jobs`, {
    method: 'POST',
    body: {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: {
        generateName: `${name}-manual-`,
        labels,
        annotations: { ...annotations, 'cronjob.kubernetes.io/instantiate': 'manual' },
        ownerReferences: [{ apiVersion: 'batch/v1', kind: 'CronJob', name, uid, controller: true }],
      },
      spec,
    },
  });
  return job.metadata.name;
}

export function remove(resource: Resource, object: KubeObject): Promise<unknown> {
  return api(pathOf(resource, object), { method: 'DELETE', body: { propagationPolicy: 'Background' } });
}
