import { isIP } from 'node:net';
import { homedir } from 'node:os';
import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/process';
import { parse } from 'yaml';

type Fields = Readonly<Record<string, unknown>>;

/** A machine that can be reached by SSH. */
export interface RemoteHost {
  readonly name: string;
  /** Where SSH answers. */
  readonly address: string;
  /** Where the other machines reach it. */
  readonly internalAddress: string;
  readonly port: number;
  readonly user: string;
  readonly password?: string;
  readonly privateKeyPath?: string;
}

/** What a cluster is to be, in KubeKey's shape. */
export interface ClusterFile {
  readonly name: string;
  readonly controlPlanes: readonly RemoteHost[];
  /** Those that are no control planes. */
  readonly nodes: readonly RemoteHost[];
  /** Control planes that run pods, too. */
  readonly both: readonly RemoteHost[];
  /** Flags of `flotilla init`. */
  readonly initFlags: readonly string[];
}

/** KubeKey's names for what is the same here. */
const controlPlaneGroups = ['control-plane', 'master'];
const groups = ['etcd', ...controlPlaneGroups, 'worker'];

/** @param path for messages @throws ConfigError naming the field */
export function parseClusterFile(text: string, path: string): ClusterFile {
  const wrong = (what: string) => new ConfigError(`${path}: ${what}`);
  let file: unknown;
  try {
    file = parse(text);
  } catch (error) {
    throw wrong(error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error));
  }
  if (!isRecord(file) || file['kind'] !== 'Cluster' || !isRecord(file['spec']))
    throw wrong('want a document of kind Cluster with a spec');
  const { spec, metadata } = file;
  const hosts = (Array.isArray(spec['hosts']) ? spec['hosts'] : []).filter(isRecord).map((host, i) => readHost(host, i, wrong));
  const twice = hosts.find(({ name }, i) => hosts.findIndex((other) => other.name === name) !== i);
  if (twice !== undefined) throw wrong(`spec.hosts: "${twice.name}" is there twice`);
  const roles = isRecord(spec['roleGroups']) ? spec['roleGroups'] : {};
  const unknown = Object.keys(roles).find((group) => !groups.includes(group));
  if (unknown !== undefined) throw wrong(`spec.roleGroups: unknown group "${unknown}", want ${groups.join(', ')}`);
  const members = (...names: readonly string[]) =>
    hostsOf(
      names.flatMap((name) => (Array.isArray(roles[name]) ? roles[name] : [])),
      hosts,
      wrong,
    );
  const [controlPlanes, workers, stores] = [members(...controlPlaneGroups), members('worker'), members('etcd')];
  if (controlPlanes.length === 0) throw wrong('spec.roleGroups.control-plane: name at least one host');
  if (stores.some((host) => !controlPlanes.includes(host)) || (stores.length > 0 && stores.length < controlPlanes.length))
    throw wrong('spec.roleGroups.etcd: want the hosts of control-plane, or nothing: each control plane has a store member');
  return {
    name: isRecord(metadata) && typeof metadata['name'] === 'string' ? metadata['name'] : 'flotilla',
    controlPlanes,
    nodes: workers.filter((host) => !controlPlanes.includes(host)),
    both: workers.filter((host) => controlPlanes.includes(host)),
    initFlags: [
      ...endpointFlags(isRecord(spec['controlPlaneEndpoint']) ? spec['controlPlaneEndpoint'] : {}, wrong),
      ...rangeFlags(spec),
    ],
  };
}

function readHost(host: Fields, index: number, wrong: (what: string) => ConfigError): RemoteHost {
  const text = (field: string) => (host[field] === undefined ? undefined : String(host[field]));
  const [name, address] = [text('name'), text('address')];
  if (name === undefined || address === undefined) throw wrong(`spec.hosts[${index}]: want name and address`);
  const internalAddress = text('internalAddress')?.split(',')[0] ?? address;
  if (isIP(internalAddress) !== 4)
    throw wrong(`spec.hosts[${index}]: "${internalAddress}" is not an IPv4 address; give internalAddress`);
  const [password, key] = [text('password'), text('privateKeyPath')];
  return {
    ...{ name: name.toLowerCase(), address, internalAddress },
    ...{ port: Number(text('port') ?? 22), user: text('user') ?? 'root' },
    ...(password !== undefined && { password }),
    ...(key !== undefined && { privateKeyPath: key.replace(/^~(?=\/)/, homedir()) }),
  };
}

/** Names, also as `node[2:10]`. */
function hostsOf(
  names: readonly unknown[],
  hosts: readonly RemoteHost[],
  wrong: (what: string) => ConfigError,
): readonly RemoteHost[] {
  const single = names.map(String).flatMap((name) => {
    const [, stem, from, to] = /^(.*)\[(\d+):(\d+)\]$/.exec(name) ?? [];
    if (stem === undefined) return [name];
    return Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => `${stem}${Number(from) + i}`);
  });
  return [...new Set(single)].map((name) => {
    const host = hosts.find((one) => one.name === name.toLowerCase());
    if (host === undefined) throw wrong(`spec.roleGroups: there is no host "${name}" in spec.hosts`);
    return host;
  });
}

function endpointFlags(
  { address, port, domain, internalLoadbalancer }: Fields,
  wrong: (what: string) => ConfigError,
): readonly string[] {
  const [at, name] = [String(address ?? ''), String(domain ?? '')];
  const names = name === '' ? [] : [`--apiserver-cert-extra-sans=${name}`];
  // `haproxy` is KubeKey's name for a balancer on each node, which nodes run whenever there is no virtual IP.
  if (!['', 'haproxy', 'kube-vip'].includes(String(internalLoadbalancer ?? '')))
    throw wrong(`spec.controlPlaneEndpoint.internalLoadbalancer: want haproxy or kube-vip, not "${internalLoadbalancer}"`);
  if (at === '' && internalLoadbalancer === 'kube-vip')
    throw wrong('spec.controlPlaneEndpoint.address: kube-vip needs a free IP address');
  if (at === '') return names;
  // kube-vip is KubeKey's word for an address that the control planes share.
  const isShared = internalLoadbalancer === 'kube-vip';
  return [...names, ...(isShared ? [`--virtual-ip=${at}`] : []), `--control-plane-endpoint=${at}:${String(port ?? 6443)}`];
}

function rangeFlags({ network }: Fields): readonly string[] {
  if (!isRecord(network)) return [];
  const { kubePodsCIDR: pods, kubeServiceCIDR: services } = network;
  return [
    ...(pods === undefined ? [] : [`--pod-network-cidr=${String(pods)}`]),
    ...(services === undefined ? [] : [`--service-cidr=${String(services)}`]),
  ];
}
