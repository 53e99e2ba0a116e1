import { parseIp, urlHost } from '@flotilla/base';
import type { Ingress } from '../../generated/types.ts';
import { addressOfHost } from './address-hosts.ts';

/**
 * The ports at which an Ingress serves HTTP and HTTPS. A controller that is reachable only on node ports lists those
 * two in the status, as Flotilla's gateway does in a local cluster.
 */
export function ingressPorts({ status }: Ingress): { readonly http: number; readonly https: number } {
  const ports = (status?.loadBalancer?.ingress?.[0]?.ports ?? []).map(({ port }) => port);
  const [http = 80, https = 443] = ports.length === 2 && ports.every((port) => port > 1_024) ? ports : [];
  return { http, https };
}

/** The URL of each host of an Ingress that has an address. A rule without a host is served at that address. */
export function ingressUrls(ingress: Ingress): readonly string[] {
  const { ip, hostname } = ingress.status?.loadBalancer?.ingress?.[0] ?? {};
  const address = ip ?? hostname;
  if (address === undefined) return [];
  const { rules = [], tls = [] } = ingress.spec;
  const ports = ingressPorts(ingress);
  const urls = (rules.length === 0 ? [''] : rules.map(({ host = '' }) => host)).flatMap((host) => {
    const isSecure = tls.some(({ hosts = [] }) => hosts.includes(host) || hosts.includes(host.replace(/^[^.]+/, '*')));
    const [scheme, port, standard] = isSecure ? ['https', ports.https, 443] : ['http', ports.http, 80];
    const name = addressOfHost(host) ?? (host || address);
    const authority = `${name.includes(':') ? `[${name}]` : name}${port === standard ? '' : `:${port}`}`;
    return host.startsWith('*') ? [] : `${scheme}://${authority}/`;
  });
  return [...new Set(urls)];
}

/** The addresses at which an Ingress is served. */
export function servingAddresses({ status }: Ingress): readonly string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
}

/**
 * Says what a URL needs before it reaches a site.
 * @param addresses where the site is served; the text names the first
 * @returns undefined if it needs nothing
 */
export function urlRequirement(url: string, addresses: readonly string[]): string | undefined {
  const host = urlHost({ hostname: url.replace(/^\w+:\/\/(\[.*?\]|[^:/]*).*/, '$1') });
  const [first] = addresses;
  if (addresses.includes(host)) return undefined;
  if (parseIp(host) !== undefined) return `the address must lead to ${first}, as the public address of a cloud VM does`;
  if (!/(^|\.)localhost$/.test(host)) return `the name must resolve to ${first}`;
  if (addresses.includes('127.0.0.1')) return undefined;
  return `a browser takes this name for its own computer, so visitors need a domain or an IP address as the site; this URL needs a tunnel to ${first}`;
}
