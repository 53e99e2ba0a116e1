import { type ClusterRole, hasReason, type Namespace, StatusError } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { ClusterSettings } from '@flotilla/cluster';
import type { Feature } from './releases.js';
import type { UpgradeFacts } from './relevant-notes.js';

const switchPrefix = 'legacy.flotilla.local/';
const admission = '/apis/admissionregistration.k8s.io/v1';
const gateways = '/apis/gateway.networking.k8s.io/v1/gateways';

/**
 * Reads which features a cluster uses, and which legacy switches it keeps.
 * @param client an administrator's, of an API server of this or an earlier release
 */
export async function observeUpgrade(
  client: Pick<ApiClient, 'request'>,
  { extraArgs, wireguard }: Pick<ClusterSettings, 'extraArgs' | 'wireguard'>,
): Promise<Pick<UpgradeFacts, 'present' | 'unknown' | 'kept'>> {
  const get = <T>(path: string, query = {}) =>
    client.request<T>({ method: 'GET', path, query }).catch((error: unknown) => {
      if (hasReason(error, 'NotFound')) return undefined;
      throw error;
    });
  const hasObjects = async (...paths: readonly string[]) => {
    const lists = await Promise.all(paths.map((path) => get<{ readonly items: readonly unknown[] }>(path, { limit: '1' })));
    return lists.some((list) => list !== undefined && list.items.length > 0);
  };
  const hasFlag = (component: string, name: RegExp) => extraArgs[component]?.some((arg) => name.test(arg)) === true;
  const probes: Readonly<Record<Feature, () => boolean | Promise<boolean>>> = {
    sites: () => hasObjects('/apis/networking.k8s.io/v1/ingresses', gateways),
    gateways: () => hasObjects(gateways),
    networkPolicies: () => hasObjects('/apis/networking.k8s.io/v1/networkpolicies'),
    crds: () => hasObjects('/apis/apiextensions.k8s.io/v1/customresourcedefinitions'),
    webhooks: () => hasObjects(`${admission}/validatingwebhookconfigurations`, `${admission}/mutatingwebhookconfigurations`),
    policies: () => hasObjects(`${admission}/validatingadmissionpolicies`, `${admission}/mutatingadmissionpolicies`),
    resourceClaims: () =>
      hasObjects('/apis/resource.k8s.io/v1/resourceclaims', '/apis/resource.k8s.io/v1/resourceclaimtemplates'),
    volumes: () => hasObjects('/api/v1/persistentvolumes', '/api/v1/persistentvolumeclaims'),
    oidc: () => hasFlag('apiserver', /^--(oidc-issuer-url|authentication-config)=/),
    auditLog: () => hasFlag('apiserver', /^--audit-log-path=/),
    schedulerConfig: () => hasFlag('scheduler', /^--config=/),
    wireguard: () => wireguard?.enabled === true,
    async podReadingRole() {
      const role = await get<ClusterRole>('/apis/rbac.authorization.k8s.io/v1/clusterroles/flotilla:network-policies');
      return role?.rules?.some(({ resources }) => resources?.includes('pods')) === true;
    },
  };

  const present = new Set<Feature>();
  const unknown = new Set<Feature>();
  // The cast is safe, because `probes` has exactly these keys.
  for (const feature of Object.keys(probes) as Feature[]) {
    try {
      if (await probes[feature]()) present.add(feature);
    } catch (error) {
      // A kind can fail alone, as when its conversion webhook is down.
      if (!(error instanceof StatusError)) throw error;
      unknown.add(feature);
    }
  }
  const annotations = (await get<Namespace>('/api/v1/namespaces/kube-system'))?.metadata.annotations ?? {};
  const kept = Object.keys(annotations).filter((key) => key.startsWith(switchPrefix) && annotations[key] === 'true');
  return { present, unknown, kept: new Set(kept.map((key) => key.slice(switchPrefix.length))) };
}
