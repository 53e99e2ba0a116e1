/** The two ways into a project, both only by its owner's choice: an Ingress for a site, and a LoadBalancer for other ports. */

import type { KubernetesObject } from '@flotilla/api';
import { manifest } from './manifest.ts';
import type { Context, Member } from './member.ts';
import { namedPort, selectorOf } from './network.ts';
import { type ContainerPort, protocolOf, type Site } from './ports.ts';
import type { Login, SiteOptions } from './site-options.ts';

export interface PublishedPort extends ContainerPort {
  /** The port on the nodes. */
  readonly outside: number;
}

/** A service with its ways in. */
export interface Exposure {
  readonly member: Member;
  readonly sites: readonly Site[];
  readonly options: SiteOptions;
  readonly published: readonly PublishedPort[];
}

/** The Ingress of a service's sites, and the Secrets that it names. */
export function siteObjectsOf({ member: { label }, sites, options }: Exposure): readonly KubernetesObject[] {
  if (sites.length === 0) return [];

  const byHost = Map.groupBy(sites, ({ host }) => host);
  const rules = [...byHost].map(([host, own]) => {
    const backendOf = (number: number) => ({ service: { name: label, port: { number } } });
    return { host, http: { paths: own.map(({ path, port }) => ({ path, pathType: 'Prefix', backend: backendOf(port) })) } };
  });
  const { annotations, tls, secrets } = options;
  const spec = { ...(tls.length > 0 && { tls }), rules };
  return [...secrets, manifest('networking.k8s.io/v1', 'Ingress', { name: label, annotations }, { spec })];
}

/** The ports of a service to which the gateway connects: those of its sites, and those at which it checks the logins of any site. */
export function gatewayPortsOf(member: Member, all: readonly Exposure[], kept: readonly Login[]): readonly number[] {
  const sites = all.flatMap((one) => (one.member === member ? one.sites : []));
  const logins = [...all.flatMap(({ options }) => options.login ?? []), ...kept].filter((login) => login.member === member);
  return [...new Set([...sites, ...logins].map(({ port }) => port))];
}

/** A port keeps the outer number and the protocols that the file gives it. */
export function publishedPorts({ report }: Context, { path, service, published }: Member): readonly PublishedPort[] {
  const ports = published.flatMap((text): readonly PublishedPort[] => {
    const port = Number(text);
    if (!/^\d+$/.test(text)) return report.refuse([...path, 'x-flotilla', 'publish'], `${text} is no port number`) ?? [];

    const inFile = (service.ports ?? []).filter(({ target }) => target === port);
    return (inFile.length > 0 ? inFile : [{ target: port }]).map((entry) => ({
      port,
      protocol: protocolOf(entry.protocol),
      outside: Number.parseInt(entry.published ?? '', 10) || port,
    }));
  });
  return [...new Map(ports.map((one) => [`${one.outside}/${one.protocol}`, one])).values()];
}

export function loadBalancerOf(member: Member, published: readonly PublishedPort[]): readonly KubernetesObject[] {
  if (published.length === 0) return [];
  const ports = published.map(({ port, protocol, outside }) => ({ ...namedPort({ port: outside, protocol }), targetPort: port }));
  const spec = { type: 'LoadBalancer', selector: selectorOf(member), ports };
  return [manifest('v1', 'Service', { name: `${member.label}-public` }, { spec })];
}

/** The container ports that the file publishes on a laptop, and that stay closed here. */
export function closedPorts({ service }: Member, open: readonly { readonly port: number }[]): readonly number[] {
  const targets = new Set((service.ports ?? []).map(({ target }) => target));
  return [...targets].filter((target) => open.every(({ port }) => port !== target));
}
