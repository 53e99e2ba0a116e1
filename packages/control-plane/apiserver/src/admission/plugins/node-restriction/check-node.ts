import { type Draft, equalJson, type Node } from '@flotilla/api';
import type { AdmissionRequest } from '../../admission.js';
import { admissionDenied } from '../rejection.js';

/** Labels in the `kubernetes.io` domain that a kubelet may set on its node. */
const kubeletLabels: ReadonlySet<string> = new Set([
  ...['kubernetes.io/hostname', 'kubernetes.io/os', 'kubernetes.io/arch', 'beta.kubernetes.io/os', 'beta.kubernetes.io/arch'],
  ...['topology.kubernetes.io/zone', 'topology.kubernetes.io/region', 'node.kubernetes.io/instance-type'],
  ...['failure-domain.beta.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/region', 'beta.kubernetes.io/instance-type'],
]);
/** Domains in which a kubelet may set any label. */
const kubeletDomains = ['kubelet.kubernetes.io', 'node.kubernetes.io'];
/** The label domain that administrators use for workload isolation. A kubelet may not set it. */
const restrictedDomain = 'node-restriction.kubernetes.io';

export function checkNode(request: AdmissionRequest, node: string): void {
  const { operation } = request;
  const name = request.name || (request.object?.metadata?.name ?? '');
  const shown = `node ${JSON.stringify(node)}`;
  if (name !== node) throw admissionDenied(request, `${shown} is not allowed to modify node ${JSON.stringify(name)}`);
  if (operation === 'DELETE') return;
  // The cast is safe, because this check runs only for Node requests.
  const now = request.object as Draft<Node>;
  const old = request.old as Node | undefined;
  checkConfigSource(request, shown, now, old);
  if (old !== undefined && !equalJson(now.spec?.taints ?? [], old.spec?.taints ?? [])) {
    throw admissionDenied(request, `${shown} is not allowed to modify taints`);
  }
  if (old !== undefined && !equalJson(now.metadata?.ownerReferences ?? [], old.metadata.ownerReferences ?? [])) {
    throw admissionDenied(request, `${shown} is not allowed to modify ownerReferences`);
  }
  const forbidden = changedLabels(now.metadata?.labels ?? {}, old?.metadata.labels ?? {}).filter(isForbidden);
  if (forbidden.length === 0) return;
  const labels = forbidden.sort().join(', ');
  if (old === undefined) throw admissionDenied(request, `${shown} is not allowed to set the following labels: ${labels}`);
  throw admissionDenied(request, `is not allowed to modify labels: ${labels}`);
}

/** A node may read the ConfigMap in its `configSource`, so it must not set that field itself. */
function checkConfigSource(request: AdmissionRequest, shown: string, now: Draft<Node>, old: Node | undefined): void {
  const source = now.spec?.configSource;
  if (source === undefined || equalJson(source, old?.spec?.configSource)) return;
  if (old === undefined) throw admissionDenied(request, `${shown} is not allowed to create pods with a non-nil configSource`);
  throw admissionDenied(request, `${shown} is not allowed to update configSource to a new non-nil configSource`);
}

type Labels = Readonly<Record<string, string | undefined>>;

function changedLabels(now: Labels, before: Labels): string[] {
  return [...new Set([...Object.keys(now), ...Object.keys(before)])].filter((key) => now[key] !== before[key]);
}

function isForbidden(label: string): boolean {
  const domain = label.includes('/') ? label.slice(0, label.indexOf('/')) : '';
  if (isIn(domain, restrictedDomain)) return true;
  const ofKubernetes = isIn(domain, 'kubernetes.io') || isIn(domain, 'k8s.io');
  return ofKubernetes && !kubeletLabels.has(label) && !kubeletDomains.some((own) => isIn(domain, own));
}

function isIn(domain: string, parent: string): boolean {
  return domain === parent || domain.endsWith(`.${parent}`);
}
