import { type Pod, parseComposePod } from '@flotilla/api';

const localNames = `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::0\tip6-localnet
fe00::0\tip6-mcastprefix
fe00::1\tip6-allnodes
fe00::2\tip6-allrouters
`;

/**
 * Builds a pod's `/etc/hosts` in Kubernetes' format.
 * @param hostsOfNode the node's `/etc/hosts`, used for host-network pods
 */
export function hostsFile(pod: Pod, podIps: readonly string[], clusterDomain: string, hostsOfNode: string): string {
  const { hostNetwork, hostAliases = [] } = pod.spec;
  const aliases = hostAliases.map(({ ip, hostnames = [] }) => `${ip}\t${hostnames.join('\t')}\n`);
  const ofAliases = aliases.length === 0 ? '' : `\n# Entries added by HostAliases.\n${aliases.join('')}`;
  const ownNames = parseComposePod(pod.metadata.annotations)?.names ?? [];
  const added = ownNames.flatMap((name) => podIps.map((ip) => `${ip}\t${name}\n`)).join('') + ofAliases;
  if (hostNetwork === true) return `# Kubernetes-managed hosts file (host network).\n${hostsOfNode}${added}`;
  const { hostname, domain } = podHostname(pod, clusterDomain);
  const names = domain === '' ? hostname : `${hostname}.${domain}\t${hostname}`;
  return `# Kubernetes-managed hosts file.\n${localNames}${podIps.map((ip) => `${ip}\t${names}\n`).join('')}${added}`;
}

/** Linux's maximum hostname length. */
const kernelNameMax = 64;

/**
 * The hostname of the pod's UTS namespace.
 * @throws Error if `setHostnameAsFQDN` is set and the FQDN is too long
 */
export function kernelHostname(pod: Pod, clusterDomain: string): string {
  const { hostname, domain } = podHostname(pod, clusterDomain);
  if (pod.spec.setHostnameAsFQDN !== true || domain === '') return hostname;
  const full = `${hostname}.${domain}`;
  if (full.length > kernelNameMax)
    throw new Error(
      `the pod's FQDN ${full} is too long: ${full.length} characters, at most ${kernelNameMax} are allowed; shorten it or unset setHostnameAsFQDN`,
    );
  return full;
}

/**
 * Returns the pod's hostname, truncated to 63 characters, and the DNS domain of the headless Service that
 * `spec.subdomain` names, if any.
 */
export function podHostname(
  { metadata, spec }: Pod,
  clusterDomain: string,
): { readonly hostname: string; readonly domain: string } {
  const hostname = (spec.hostnameOverride || spec.hostname || (metadata.name ?? '')).slice(0, 63).replace(/[-.]+$/, '');
  const domain = spec.subdomain && !spec.hostnameOverride ? `${spec.subdomain}.${metadata.namespace}.svc.${clusterDomain}` : '';
  return { hostname, domain };
}
