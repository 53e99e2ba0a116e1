import {
  hasReason,
  type KubernetesObject,
  type PodParts,
  podSecurityViolations,
  type ResourceNames,
  resourceTypes,
  StatusError,
  trustedNamespacesAnnotation,
} from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { Step } from '@flotilla/machine';
import { powersOf } from './role-powers.js';

export const enforceLabel = 'pod-security.kubernetes.io/enforce';
/** Their Secrets and ServiceAccounts are those of the cluster's components, and of all users. */
export const systemNamespaces: readonly string[] = ['kube-system', 'flotilla-users'];

interface Safety {
  /** To run before the role is granted. */
  readonly steps: readonly Step[];
  /** The ways in which the user can still leave the namespaces. */
  readonly warnings: readonly string[];
}

interface Workload extends KubernetesObject {
  readonly spec?: { readonly template?: PodParts; readonly jobTemplate?: Pick<Workload, 'spec'> };
}

/** Plans what keeps a user inside existing namespaces: Pod Security for those that have none, and a warning where that is not enough. */
export async function planSafety(
  client: ApiClient,
  { name, role, namespaces }: { readonly name: string; readonly role: string; readonly namespaces: readonly string[] },
  notify: (text: string) => void,
): Promise<Safety> {
  const steps: Step[] = [];
  const warnings: string[] = [];
  const powers = namespaces.length === 0 ? undefined : await powersOf(client, role);
  if (powers?.getsTokens !== true) return { steps, warnings };

  const api = client.resource(resourceTypes.namespaces);
  const isLegacy = (await api.get('kube-system')).metadata.annotations?.[trustedNamespacesAnnotation] === 'true';
  if (isLegacy && powers.runsPods)
    warnings.push(
      `${name} can take the addresses and hostnames of other namespaces, because this upgraded cluster trusts their users. "flotilla why" shows how to opt in`,
    );

  for (const namespace of new Set(namespaces)) {
    const administrator = `${name} can become the cluster's administrator`;
    if (systemNamespaces.includes(namespace)) {
      warnings.push(`${administrator}, through the credentials in namespace ${namespace}. Choose another namespace`);
      continue;
    }

    const accounts = await accountsBoundElsewhere(client, namespace, namespaces);
    if (accounts.length > 0)
      warnings.push(
        `${name} can act as these ServiceAccounts of namespace ${namespace}, which have roles outside it: ${accounts.join(', ')}. Move them, or choose another namespace`,
      );

    if (!powers.runsPods) continue;
    const level = (await api.get(namespace)).metadata.labels?.[enforceLabel];
    const privileged = await privilegedWorkloads(client, namespace);
    if (privileged.length > 0) {
      warnings.push(
        `${administrator}, through the access to nodes that ${privileged.slice(0, 5).join(', ')} in namespace ${namespace} has. Move that workload, and run this command again`,
      );
      continue;
    }

    const blocksHostAccess = level === undefined ? await rejectsHostAccess(client, namespace) : level !== 'privileged';
    if (blocksHostAccess) continue;

    if (level !== undefined || isLegacy)
      warnings.push(
        `${administrator}, with a pod that mounts a control plane's files. To prevent that, run: kubectl label --overwrite namespace ${namespace} ${enforceLabel}=baseline`,
      );
    else
      steps.push({
        title: `Enforce the Pod Security level baseline in ${namespace}`,
        async run() {
          await api.patch(namespace, { metadata: { labels: { [enforceLabel]: 'baseline' } } });
          notify(
            `Namespace ${namespace} now enforces the Pod Security level baseline, so that its pods have no access to their nodes`,
          );
        },
      });
  }
  return { steps, warnings };
}

/** Whether the cluster's default level applies. A label would replace it, and it may be stricter. */
async function rejectsHostAccess(client: ApiClient, namespace: string): Promise<boolean> {
  const spec = { hostPID: true, containers: [{ name: 'probe', image: 'flotilla/pause' }] };
  const body = { apiVersion: 'v1', kind: 'Pod', metadata: { generateName: 'pod-security-probe-' }, spec };
  try {
    await client.request({ method: 'POST', path: `/api/v1/namespaces/${namespace}/pods`, query: { dryRun: 'All' }, body });
    return false;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    // Every admission plugin responds with Forbidden, and only the message names it.
    return hasReason(error, 'Forbidden') && error.message.includes('violates PodSecurity');
  }
}

/** The pods and templates that the level baseline rejects. Enforcing it would keep them from starting again. */
async function privilegedWorkloads(client: ApiClient, namespace: string): Promise<readonly string[]> {
  const { pods, deployments, statefulSets, daemonSets, cronJobs } = resourceTypes;
  const types: readonly ResourceNames[] = [deployments, statefulSets, daemonSets, cronJobs, pods];
  const found: string[] = [];
  for (const type of types)
    for (const object of (await client.resource<Workload>(type).list({ namespace })).items) {
      // The cast is safe, because only a pod has no template.
      const pod = (object.spec?.jobTemplate ?? object).spec?.template ?? (object as object as PodParts);
      if (podSecurityViolations({ level: 'baseline', version: 'latest' }, pod).length > 0)
        found.push(`${type.kind} ${object.metadata.name}`);
    }
  return found;
}

async function accountsBoundElsewhere(
  client: ApiClient,
  namespace: string,
  granted: readonly string[],
): Promise<readonly string[]> {
  const everywhere = await client.resource(resourceTypes.clusterRoleBindings).list();
  const local = await client.resource(resourceTypes.roleBindings).list();
  const accounts = [...everywhere.items, ...local.items]
    .filter(({ metadata }) => !granted.includes(metadata.namespace ?? ''))
    .flatMap(({ subjects = [] }) => subjects)
    .filter((subject) => subject.kind === 'ServiceAccount' && subject.namespace === namespace);
  return [...new Set(accounts.map(({ name }) => name))];
}
