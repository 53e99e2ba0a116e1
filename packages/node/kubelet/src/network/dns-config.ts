import { existsSync } from 'node:fs';
import type { Pod } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';
import type { DnsConfig } from '@flotilla/runtimes';
import { readLimited } from '@flotilla/system';

/**
 * The limits of libc resolvers on name servers and search domains. An overlong search domain makes some
 * versions of glibc abort.
 */
const serversMax = 3;
const searchesMax = 32;
const domainLengthMax = 253;
const searchLineLengthMax = 2_048;

export interface ClusterDns {
  /** The cluster's DNS server addresses, from `--cluster-dns`. */
  readonly servers: readonly string[];
  /** The cluster's DNS domain, from `--cluster-domain`. */
  readonly domain: string;
}

/**
 * Builds a pod's `resolv.conf` settings from its `dnsPolicy` and `dnsConfig`. Without
 * `--cluster-dns`, ClusterFirst falls back to the host's settings, as in Kubernetes.
 * @param warn called for that fallback, and for each list that is cut to the resolver's limits
 */
export function podDns(
  pod: Pod,
  cluster: ClusterDns,
  host: DnsConfig,
  warn?: (message: string, reason?: string) => void,
): DnsConfig {
  const { dnsPolicy = 'ClusterFirst', hostNetwork, dnsConfig } = pod.spec;
  const wantsCluster = dnsPolicy === 'ClusterFirstWithHostNet' || (dnsPolicy === 'ClusterFirst' && hostNetwork !== true);
  let base = host;
  if (dnsPolicy === 'None') base = { servers: [], searches: [], options: [] };
  else if (wantsCluster && cluster.servers.length > 0) base = clusterDns(pod, cluster, host);
  else if (wantsCluster)
    warn?.(
      `the kubelet has no --cluster-dns, so the pod uses the node's DNS servers instead of "${dnsPolicy}"`,
      'MissingClusterDNS',
    );

  const options = new Map(
    [...base.options, ...(dnsConfig?.options ?? []).map(optionText)].map((text) => [text.split(':')[0], text]),
  );
  const allServers = [...new Set([...base.servers, ...(dnsConfig?.nameservers ?? [])])];
  const allSearches = [...new Set([...base.searches, ...(dnsConfig?.searches ?? [])])];
  const servers = allServers.slice(0, serversMax);
  const searches = allSearches.slice(0, searchesMax).filter(({ length }) => length <= domainLengthMax);
  while (searches.join(' ').length > searchLineLengthMax) searches.pop();

  if (servers.length < allServers.length)
    warn?.(
      `Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: ${servers.join(' ')}`,
    );
  if (searches.length < allSearches.length)
    warn?.(
      `Search Line limits were exceeded, some search paths have been omitted, the applied search line is: ${searches.join(' ')}`,
    );
  return { servers, searches, options: [...options.values()] };
}

function clusterDns({ metadata }: Pod, { servers, domain }: ClusterDns, host: DnsConfig): DnsConfig {
  const own = domain === '' ? [] : [`${metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain];
  return { servers, searches: [...new Set([...own, ...host.searches])], options: ['ndots:5'] };
}

function optionText({ name = '', value }: { readonly name?: string; readonly value?: string }): string {
  return value === undefined || value === '' ? name : `${name}:${value}`;
}

/** Parses resolv.conf(5). The last `search` or `domain` line takes precedence. */
export function parseResolvConf(text: string): DnsConfig {
  const servers: string[] = [];
  const options: string[] = [];
  let searches: string[] = [];
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line
      .replace(/[#;].*$/, '')
      .trim()
      .split(/\s+/);
    if (keyword === 'nameserver' && values[0] !== undefined) servers.push(values[0]);
    if (keyword === 'search' || keyword === 'domain')
      searches = values.filter((value) => value !== '.').map((value) => value.replace(/\.$/, ''));
    if (keyword === 'options') options.push(...values);
  }
  return { servers, searches, options };
}

/** Reads the host's resolver settings. They are empty if the file is missing. */
export function readHostDns(path: string, resolvedPath = '/run/systemd/resolve/resolv.conf'): DnsConfig {
  try {
    const dns = parseResolvConf(readLimited(path).toString());
    // Pods cannot reach systemd-resolved's stub on the node's loopback; it lists its upstream servers in another file.
    const isStub = dns.servers.join() === '127.0.0.53' && existsSync(resolvedPath);
    return isStub ? parseResolvConf(readLimited(resolvedPath).toString()) : dns;
  } catch (error) {
    ignoreCodes('ENOENT')(error);
    return { servers: [], searches: [], options: [] };
  }
}
