import { internalAddresses, type Node, type Persisted, resourceTypes, type Service } from '@flotilla/api';
import { type Finding, finding } from '../finding.ts';
import { kubectlOn } from '../text.ts';
import { eventsOf, type View } from '../view.ts';
import { addonOutage, dnsAddon } from './addons.ts';
import { readyAddresses } from './endpoints.ts';

const namespace = 'kube-system';

/**
 * `kube-dns`, or a replacement under another name.
 * @returns null if there is none
 */
function dnsService(view: View): Persisted<Service> | null | undefined {
  const servesDns = ({ spec }: Service) => spec.ports?.some(({ port, protocol }) => port === 53 && protocol === 'UDP');
  const named = view.get(resourceTypes.services, namespace, 'kube-dns');
  return named === null ? (view.list(resourceTypes.services, namespace)?.find(servesDns) ?? null) : named;
}

/** Whether the node has a non-loopback InternalIP. A cluster on loopback addresses runs without cluster DNS by design. */
function hasOwnNetwork(node: Node): boolean {
  return internalAddresses(node).some((address) => !address.startsWith('127.'));
}

/** Reports cluster DNS that is missing or down, or that rejected its custom configuration. */
export function dnsProblems(view: View): readonly Finding[] {
  const service = dnsService(view);
  if (service === undefined) return [];
  if (service === null) {
    if (!view.list(resourceTypes.nodes)?.some(hasOwnNetwork)) return [];
    // The cast is safe, because the finding only needs a reference to the Service.
    const missing = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'kube-dns', namespace } } as Persisted;
    return [
      finding(missing, {
        reason: 'MissingClusterDns',
        cause: 'Cluster DNS is missing: Service kube-dns does not exist in namespace kube-system',
        evidence: [dnsAddon.effect],
        fix: 'If the built-in DNS is disabled, install a replacement such as CoreDNS. Otherwise check that its processes run.',
        command: 'flotilla status',
      }),
    ];
  }

  const { name } = service.metadata;
  if (readyAddresses(view, namespace, name)?.length !== 0) return rejectedSnippets(view);
  if (Object.keys(service.spec.selector ?? {}).length === 0) return [addonOutage(service, dnsAddon)];
  return [
    finding(service, {
      reason: 'NoEndpoints',
      cause: `${dnsAddon.outage}: Service ${name} has no ready endpoints`,
      evidence: [dnsAddon.effect],
      fix: "Check the DNS server's pods.",
      command: `flotilla why -n ${namespace} service/${name}`,
    }),
  ];
}

function rejectedSnippets(view: View): readonly Finding[] {
  const configMap = view.get(resourceTypes.configMaps, namespace, 'coredns-custom');
  if (!configMap) return [];
  const newest = eventsOf(view, configMap).find(({ reason }) => reason === 'Applied' || reason === 'SnippetRejected');
  if (newest?.reason !== 'SnippetRejected') return [];
  const cause = `Cluster DNS rejected part of ConfigMap coredns-custom: ${newest.message}`;
  return [
    finding(configMap, {
      reason: newest.reason,
      cause,
      fix: 'Correct or remove that key.',
      command: kubectlOn(configMap, 'edit'),
    }),
  ];
}

/** @returns a warning if one more lost host would take DNS down */
export function dnsRedundancy(view: View): string | undefined {
  const service = dnsService(view);
  const servers = service ? readyAddresses(view, namespace, service.metadata.name) : undefined;
  return servers?.length === 1 ? `If ${servers[0]} is lost too, cluster DNS stops.` : undefined;
}
