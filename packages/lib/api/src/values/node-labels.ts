/** Deprecated beta node labels, with their stable replacements. */
export const renamedNodeLabels: ReadonlyMap<string, { readonly name: string; readonly since: string }> = new Map([
  ['beta.kubernetes.io/arch', { name: 'kubernetes.io/arch', since: 'v1.14' }],
  ['beta.kubernetes.io/os', { name: 'kubernetes.io/os', since: 'v1.14' }],
  ['failure-domain.beta.kubernetes.io/region', { name: 'topology.kubernetes.io/region', since: 'v1.17' }],
  ['failure-domain.beta.kubernetes.io/zone', { name: 'topology.kubernetes.io/zone', since: 'v1.17' }],
  ['beta.kubernetes.io/instance-type', { name: 'node.kubernetes.io/instance-type', since: 'v1.17' }],
]);

/** Labels in the `kubernetes.io` domain that a kubelet may set on its node. */
const kubeletLabels: ReadonlySet<string> = new Set([
  ...['kubernetes.io/hostname', 'kubernetes.io/os', 'kubernetes.io/arch', 'beta.kubernetes.io/os', 'beta.kubernetes.io/arch'],
  ...['topology.kubernetes.io/zone', 'topology.kubernetes.io/region', 'node.kubernetes.io/instance-type'],
  ...['failure-domain.beta.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/region', 'beta.kubernetes.io/instance-type'],
]);
/** Domains in which a kubelet may set any label. */
const kubeletDomains = ['kubelet.kubernetes.io', 'node.kubernetes.io'];

/** Other labels in Kubernetes' domains, such as `node-restriction.kubernetes.io`, are reserved for administrators. */
export function mayKubeletSetLabel(label: string): boolean {
  const domain = label.includes('/') ? label.slice(0, label.indexOf('/')) : '';
  const isIn = (parent: string) => domain === parent || domain.endsWith(`.${parent}`);
  return !(isIn('kubernetes.io') || isIn('k8s.io')) || kubeletLabels.has(label) || kubeletDomains.some(isIn);
}
