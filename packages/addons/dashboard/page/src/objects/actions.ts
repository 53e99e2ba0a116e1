import type { ReplicaSet } from '@flotilla/api';
import { api, type KubeObject, type ObjectMeta } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import { apiPath, countText, type Resource, resourceOf } from '../api/resources.ts';
import { annotationPatch } from './revisions.ts';

const strategic = 'application/strategic-merge-patch+json';
const merge = 'application/merge-patch+json';
const evictionRetryMs = 2_000;

export const scalable: readonly string[] = ['deployments', 'statefulsets', 'replicasets', 'replicationcontrollers'];
export const restartable: readonly string[] = ['deployments', 'statefulsets', 'daemonsets'];

function pathOf(resource: Resource, { metadata }: KubeObject): string {
  return apiPath(resource, metadata.namespace, metadata.name);
}

/** With its UID, a patch fails if the object that the user saw has been replaced by another of the same name. */
function patchOf({ metadata: { uid } }: KubeObject, spec: object): object {
  return { metadata: { uid }, spec };
}

/** A paused Deployment would take the new template without starting a pod from it. */
async function refuseIfPaused(resource: Resource, object: KubeObject): Promise<void> {
  if ((await api(pathOf(resource, object)))['spec']?.paused !== true) return;
  const { namespace, name } = object.metadata;
  const command = `kubectl rollout resume -n ${namespace} deployment/${name}`;
  throw new Error(`Deployment ${name} is paused, so its pods would not change. First run: ${command}`);
}

export function scale(resource: Resource, object: KubeObject, replicas: number): Promise<unknown> {
  return api(`${pathOf(resource, object)}/scale`, { method: 'PATCH', contentType: merge, body: patchOf(object, { replicas }) });
}

/** Annotates the pod template to trigger a rolling restart, as `kubectl rollout restart` does. */
export async function restart(resource: Resource, object: KubeObject): Promise<unknown> {
  await refuseIfPaused(resource, object);
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date(clusterNowMs()).toISOString() };
  const body = patchOf(object, { template: { metadata: { annotations } } });
  return api(pathOf(resource, object), { method: 'PATCH', contentType: strategic, body });
}

/** Rolls a Deployment back to an older ReplicaSet's template and annotations, as `kubectl rollout undo` does. */
export async function rollBack(resource: Resource, object: KubeObject, set: ReplicaSet): Promise<unknown> {
  await refuseIfPaused(resource, object);
  const { metadata, spec } = set.spec?.template ?? {};
  const { 'pod-template-hash': _, ...labels } = metadata?.labels ?? {};
  const template = { metadata: { ...metadata, labels }, spec };
  const body = [
    { op: 'replace', path: '/metadata/uid', value: object.metadata.uid },
    { op: 'replace', path: '/spec/template', value: template },
    ...annotationPatch(object.metadata.annotations, set.metadata.annotations),
  ];
  return api(pathOf(resource, object), { method: 'PATCH', contentType: 'application/json-patch+json', body });
}

export function cordon(resource: Resource, node: KubeObject, unschedulable: boolean): Promise<unknown> {
  return api(pathOf(resource, node), { method: 'PATCH', contentType: strategic, body: patchOf(node, { unschedulable }) });
}

/** The pods that a drain evicts: all on the node except DaemonSet pods and mirror pods. */
export async function podsToEvict({ metadata }: KubeObject): Promise<readonly KubeObject[]> {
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
 * Cordons a node and evicts its pods, respecting PodDisruptionBudgets.
 * @param tell called with a progress message for each step
 * @param signal stops before the next eviction; the node stays cordoned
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

  const leaving = await podsToEvict(node);
  let evicted = 0;
  for (const [index, { metadata }] of leaving.entries()) {
    const { name, namespace, uid } = metadata;
    for (;;) {
      if (signal.aborted)
        return tell(`Stopped after evicting ${evicted} of ${countText(leaving.length, 'pod')}; the node stays cordoned`);
      tell(`${index + 1} of ${leaving.length}: ${namespace}/${name}`);
      try {
        const body = {
          apiVersion: 'policy/v1',
          kind: 'Eviction',
          metadata: { name, namespace },
          deleteOptions: { preconditions: { uid } },
        };
        await api(`${apiPath(pods, namespace, name)}/eviction`, { method: 'POST', body });
        evicted++;
        break;
      } catch (error) {
        const code = (error as { code?: number }).code;
        if (code === 404 || code === 409) break; // The pod is gone, or replaced by one on another node.
        if (code !== 429) throw error;
        tell(`${namespace}/${name} cannot be evicted yet: ${(error as Error).message}`);
        await new Promise((resolve) => setTimeout(resolve, evictionRetryMs));
      }
    }
  }

  const skipped = leaving.length - evicted;
  tell(`Evicted ${countText(evicted, 'pod')}${skipped > 0 ? `; ${skipped} had already left the node` : ''}`);
}

/**
 * Creates a Job from a CronJob's template, as `kubectl create job --from` does.
 * @returns the Job's name
 */
export async function runNow(resource: Resource, cronJob: KubeObject): Promise<string> {
  const { name, namespace, uid } = cronJob.metadata;
  // A creation can have no precondition on another object.
  if ((await api(pathOf(resource, cronJob))).metadata.uid !== uid)
    throw new Error(`No Job was started, because another CronJob has taken the name ${name}. Check it, and try again.`);

  // Copy only the template's labels and annotations. If its name were copied too, a second Job would collide with the first.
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
  const body = { propagationPolicy: 'Background', preconditions: { uid: object.metadata.uid } };
  return api(pathOf(resource, object), { method: 'DELETE', body });
}
