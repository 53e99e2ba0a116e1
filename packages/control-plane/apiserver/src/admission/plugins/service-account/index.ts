import { type Draft, isMirror, type Pod, type ServiceAccount } from '@flotilla/api';
import { type Clock, type Random, sleep } from '@flotilla/base';
import { defaultAccountAttempts, defaultAccountRetryMaxMs, defaultAccountRetryMinMs } from '../../../limits.js';
import { generateName } from '../../../storage/identity.js';
import type { AdmissionPlugin, AdmissionReads, AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';
import { mountToken, tokenVolumePrefix } from './mount-token.js';
import { mirrorPodProblem, unlistedSecret, wantsToken } from './rules.js';

const serviceAccounts = { group: '', plural: 'serviceaccounts' } as const;
const defaultName = 'default';

interface Tools {
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Defaults a pod's ServiceAccount to `default`, checks that it exists, and adds its token volume
 * and image pull secrets.
 */
export function serviceAccount({ clock, random }: Tools): AdmissionPlugin {
  return {
    name: 'ServiceAccount',
    handles({ operation, definition, subresource }) {
      if (definition.storagePath !== 'pods') return false;
      return operation === 'CREATE' ? subresource === '' : operation === 'UPDATE' && subresource === 'ephemeralcontainers';
    },

    async mutate(request, reads) {
      const pod = request.object as Draft<Pod>; // The cast is safe, because this plugin handles only pods.
      if (request.operation !== 'CREATE') return;
      if (isMirror(pod)) return checkMirror(request, pod);
      pod.spec ??= {};
      const { spec } = pod;
      spec.serviceAccountName ||= defaultName;
      // Mutating webhooks and policies may read the deprecated alias.
      spec.serviceAccount = spec.serviceAccountName;
      const account = await accountOf(request, spec.serviceAccountName, reads, { clock, random });
      if (wantsToken(account, spec)) mountToken(spec, () => generateName(tokenVolumePrefix, random));
      const { imagePullSecrets = [] } = account;
      if ((spec.imagePullSecrets ?? []).length === 0 && imagePullSecrets.length > 0) {
        spec.imagePullSecrets = imagePullSecrets.map(({ name = '' }) => ({ name }));
      }
    },

    async validate(request, reads) {
      const pod = request.object as Draft<Pod>; // The cast is safe, because this plugin handles only pods.
      if (request.operation === 'CREATE' && isMirror(pod)) return checkMirror(request, pod);
      const { serviceAccountName: name = '' } = pod.spec ?? {};
      if (name === '') {
        throw admissionDenied(request, `no service account specified for pod ${request.namespace}/${pod.metadata?.name ?? ''}`);
      }
      const account = await accountOf(request, name, reads, { clock, random });
      const problem = unlistedSecret(account, pod, request.operation === 'UPDATE');
      if (problem !== undefined) throw admissionDenied(request, problem);
    },
  };
}

function checkMirror(request: AdmissionRequest, pod: Draft<Pod>): void {
  const problem = mirrorPodProblem(pod);
  if (problem !== undefined) throw admissionDenied(request, problem);
}

/**
 * Looks up a ServiceAccount. Retries for `default`, which is created shortly after its namespace.
 */
async function accountOf(
  request: AdmissionRequest,
  name: string,
  reads: AdmissionReads,
  { clock, random }: Tools,
): Promise<ServiceAccount> {
  const { namespace, signal } = request;
  const cached = (await reads.cached(serviceAccounts)).get(namespace, name);
  // The cast is safe, because the object was read from `serviceaccounts`.
  if (cached !== undefined) return cached as ServiceAccount;
  const attempts = name === defaultName ? defaultAccountAttempts : 1;
  const delayMs = defaultAccountRetryMinMs + random.next() * (defaultAccountRetryMaxMs - defaultAccountRetryMinMs);
  for (let attempt = 1; ; attempt++) {
    const stored = await reads.live(serviceAccounts, namespace, name);
    // The cast is safe, because the object was read from `serviceaccounts`.
    if (stored !== undefined) return stored as ServiceAccount;
    if (attempt === attempts) break;
    await sleep(clock, delayMs, signal);
  }
  const why = `serviceaccount ${JSON.stringify(name)} not found`;
  throw admissionDenied(request, `error looking up service account ${namespace}/${name}: ${why}`);
}
