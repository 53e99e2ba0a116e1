import { createSocket } from 'node:dgram';
import type { EndpointSlice, Node, Service } from '@flotilla/api';
import { type Clock, type Ip, isInCidr, isIpv4, type Logger, parseIp, parsePort, type Subnet } from '@flotilla/base';
import type { Informer } from '@flotilla/client';
import { hasBuiltInNetwork, ipv6Problem, type NodeProbeResult, ProbeResultFile, readWireguardMtu } from '@flotilla/system';
import type { RunCommand } from '../command.js';
import { probeAddresses } from './peers.js';
import { PodProbes } from './pod-probes.js';
import { openProbePod } from './probe-pod.js';
import { probeUpstreams } from './upstream-probe.js';

interface ProbesDeps {
  readonly nodeName: string;
  /** The cluster CIDRs in which this proxy routes pods. */
  readonly clusterCidrs: readonly Subnet[];
  readonly nodes: Informer<Node>;
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  readonly run: RunCommand;
  readonly clock: Clock;
  readonly log: Logger;
}

const dnsKey = 'kube-system/kube-dns';

/** Probes what this node's pods depend on until the signal aborts, and leaves the results in `directory` for the kubelet. */
export async function runProbes(directory: string, deps: ProbesDeps, signal: AbortSignal): Promise<void> {
  const { nodeName, clusterCidrs, nodes, services, slices, run, clock, log } = deps;
  const file = new ProbeResultFile(directory, 'proxy', clock, log);
  const results: Record<'pod' | 'upstream', readonly NodeProbeResult[]> = { pod: [], upstream: [] };
  const reporter = (key: keyof typeof results) => (now: readonly NodeProbeResult[]) => {
    results[key] = now;
    if (!signal.aborted) file.publish([...results.pod, ...results.upstream]);
  };
  // A replacement runs in pods, whose NetworkPolicies may exclude the probe.
  const dnsServers = () =>
    Object.keys(services.get(dnsKey)?.spec.selector ?? {}).length > 0 ? [] : (slices.get(dnsKey)?.endpoints ?? []);
  const isUsable = (ip: Ip) => clusterCidrs.some((cidr) => isInCidr(ip, cidr)) && (isIpv4(ip) || ipv6Problem() === undefined);
  const pod = new PodProbes({
    nodeName,
    clock,
    nodes: () => nodes.list(),
    source: async () => ({
      addresses: hasBuiltInNetwork(directory) ? probeAddresses(nodes.get(nodeName)).filter(isUsable) : [],
      mtu: (await readWireguardMtu()) ?? 1_500,
    }),
    service: () =>
      dnsServers().some(({ conditions }) => conditions?.ready !== false) ? ipv4(services.get(dnsKey)?.spec.clusterIP) : undefined,
    open: (addresses, mtu) => openProbePod(addresses, mtu, run),
    report: reporter('pod'),
  });
  nodes.addHandler({ added: pod.nodesChanged, updated: pod.nodesChanged, deleted: pod.nodesChanged });
  const socket = createSocket('udp4').on('error', () => {}); // A query that cannot be sent counts as unanswered.
  const server = () => {
    const address = ipv4(dnsServers().find((endpoint) => endpoint.nodeName === nodeName)?.addresses[0]);
    const port = parsePort(slices.get(dnsKey)?.ports?.find(({ protocol }) => protocol === 'UDP')?.port ?? 0);
    return address === undefined || port === undefined ? undefined : { address, port };
  };
  // Withdraw the results first, so that other nodes stop expecting replies.
  signal.addEventListener('abort', () => file.remove());
  const loops = [pod.run(signal), probeUpstreams({ clock, socket, server, report: reporter('upstream') }, signal)];
  // Services must outlive a fault of the probes, whose results then become stale.
  await Promise.all(loops.map((loop) => loop.catch((err: unknown) => log.error({ err }, 'a probe failed; restart the proxy'))));
  socket.close();
}

function ipv4(text = ''): Ip | undefined {
  const ip = parseIp(text);
  return ip !== undefined && isIpv4(ip) ? ip : undefined;
}
