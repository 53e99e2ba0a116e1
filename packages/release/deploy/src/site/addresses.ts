import {
  type Ingress,
  ingressPorts,
  ingressUrls,
  type KubernetesObject,
  type Service,
  type ServicePort,
  servingAddresses,
} from '@flotilla/api';
import { urlHost } from '@flotilla/base';
import { countAt, fieldAt, listAt, textAt } from '@flotilla/records';

/** How the user reaches a cluster's node ports. */
export interface Entrance {
  readonly kind: 'local' | 'compose' | 'machines';
  readonly nodeAddress: string;
  /** The host in the API's address. It leads to a machine, even if that does not know it, as a cloud VM does not know its public address. */
  readonly apiHost?: string;
  /** The nodes whose gateway cannot serve a site under an IP address. */
  readonly olderNodes?: readonly string[];
}

export interface SiteAddress {
  readonly url: string;
  /** Where the URL's host is served, whether or not its name resolves to that. */
  readonly address: string;
  /** Where to try if that does not respond, such as the address inside Docker's network for a command that runs there. */
  readonly innerAddress?: string;
  /** The port at which the gateway serves the same host over HTTPS. */
  readonly httpsPort?: number;
  /** The other addresses at which it is served. */
  readonly alternatives?: readonly string[];
}

const gatewayNodePorts: Readonly<Record<number, number>> = { 80: 30_081, 443: 30_082 };
/** Mail, SSH, DNS, LDAP, message queues and databases. */
const nonHttpPorts: readonly number[] = [
  22, 25, 53, 110, 143, 389, 465, 587, 636, 853, 993, 995, 1433, 1883, 3306, 5432, 5671, 5672, 6379, 8883, 9092, 11_211, 27_017,
];
const httpsPorts: readonly number[] = [443, 8443, 9443];

/** @returns undefined while the Ingress has no address */
export function ingressAddresses(ingress: Ingress, entrance: Entrance): readonly SiteAddress[] | undefined {
  const address = loadBalancerAddress(ingress);
  if (address === undefined) return undefined;

  // Docker publishes the nodes' ports on the loopback address.
  const published = entrance.kind === 'compose' ? entrance.nodeAddress : address;
  const known = [entrance.nodeAddress, entrance.apiHost ?? entrance.nodeAddress];
  const alternatives =
    entrance.kind === 'compose' ? [] : [...servingAddresses(ingress), ...(entrance.kind === 'machines' ? known : [])];
  return ingressUrls(ingress).map((url) => {
    // A site under an address is visited there, unless that address may be a stranger's.
    const outer = alternatives.find((one) => one === urlHost(new URL(url))) ?? published;
    return {
      url: url.replace(new RegExp(`//${RegExp.escape(bracketed(address))}(?=[:/])`), `//${bracketed(published)}`),
      address: outer,
      alternatives,
      httpsPort: ingressPorts(ingress).https,
      ...(outer !== address && { innerAddress: address }),
    };
  });
}

/** @returns undefined while the Gateway has no address */
export function routeAddresses(
  route: KubernetesObject,
  parent: unknown,
  gateway: KubernetesObject,
  entrance: Entrance,
): readonly SiteAddress[] | undefined {
  const sharing = listAt(gateway, 'status', 'conditions').find(
    (entry) => textAt(entry, 'type') === 'flotilla.local/SharedAddress',
  );
  const sharesNodePorts = entrance.kind !== 'machines' && sharing !== undefined && textAt(sharing, 'reason') !== 'OwnService';
  const ownAddress = textAt(listAt(gateway, 'status', 'addresses')[0], 'value');
  if (ownAddress === undefined && !sharesNodePorts) return undefined;

  // A parent reference that omits the section name or the port matches any.
  const isSelected = (listener: unknown) => {
    const name = fieldAt(listener, 'name');
    const port = fieldAt(listener, 'port');
    return (fieldAt(parent, 'sectionName') ?? name) === name && (fieldAt(parent, 'port') ?? port) === port;
  };
  const listeners = listAt(gateway, 'spec', 'listeners').filter(isSelected);
  const secure = listeners.filter((listener) => textAt(listener, 'protocol') === 'HTTPS' && hostsOf(route, listener).length > 0);
  const plain = listeners.filter((listener) => textAt(listener, 'protocol') === 'HTTP');

  return (secure.length > 0 ? secure : plain).flatMap((listener) => {
    const nodePort = sharesNodePorts ? gatewayNodePorts[countAt(listener, 'port')] : undefined;
    const address = nodePort === undefined ? ownAddress : entrance.nodeAddress;
    if (address === undefined) return [];

    const scheme = secure.length > 0 ? 'https' : 'http';
    const urls = hostsOf(route, listener).map((host) => urlOf(scheme, host || address, nodePort ?? countAt(listener, 'port')));
    return urls.map((url) => ({ url, address }));
  });
}

/** The names that a route has on a listener. '' stands for any name. */
function hostsOf(route: KubernetesObject, listener: unknown): readonly string[] {
  const pattern = textAt(listener, 'hostname') ?? '';
  const covers = (wider: string, name: string) =>
    wider === '' || wider === name || (wider.startsWith('*.') && name.endsWith(wider.slice(1)));

  const own = listAt(route, 'spec', 'hostnames').map(String);
  const hosts = (own.length === 0 ? [''] : own).flatMap((host) => {
    if (covers(pattern, host)) return host;
    return covers(host, pattern) ? pattern : [];
  });
  return hosts.filter((host) => !host.startsWith('*'));
}

/** @returns undefined while a LoadBalancer has no address */
export function serviceAddresses(service: Service, entrance: Entrance): readonly SiteAddress[] | undefined {
  const { type, ports = [] } = service.spec;
  const at = (address: string, port: ServicePort, number: number) => ({ url: urlOf(schemeOf(port), address, number), address });
  // Under Compose, use the node ports: a LoadBalancer's address is inside Docker's network, which only Linux can reach.
  if (type === 'NodePort' || entrance.kind === 'compose')
    return ports.flatMap((port) => (port.nodePort ? at(entrance.nodeAddress, port, port.nodePort) : []));

  const address = loadBalancerAddress(service);
  return address === undefined ? undefined : ports.map((port) => at(address, port, port.port));
}

function loadBalancerAddress({ status }: Ingress | Service): string | undefined {
  const { ip, hostname } = status?.loadBalancer?.ingress?.[0] ?? {};
  return ip ?? hostname;
}

function schemeOf({ protocol = 'TCP', appProtocol, name, port, targetPort }: ServicePort): string {
  const isAmong = (known: readonly number[]) => known.includes(port) || known.includes(Number(targetPort));
  if (protocol !== 'TCP') return protocol.toLowerCase();
  if ([appProtocol, name].includes('https') || port === 443) return 'https';
  if (appProtocol !== undefined) return /http|h2c|ws/.test(appProtocol) ? 'http' : 'tcp';
  if (isAmong(httpsPorts)) return 'https';
  return isAmong(nonHttpPorts) ? 'tcp' : 'http';
}

function urlOf(scheme: string, host: string, port: number): string {
  const isStandard = (scheme === 'http' && port === 80) || (scheme === 'https' && port === 443);
  return `${scheme}://${bracketed(host)}${isStandard ? '' : `:${port}`}${scheme.startsWith('http') ? '/' : ''}`;
}

function bracketed(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}
