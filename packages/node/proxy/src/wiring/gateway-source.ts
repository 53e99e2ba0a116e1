import { type EndpointSlice, gatewaySource, resourceTypes } from '@flotilla/api';
import { familyOf } from '@flotilla/base';
import { joinKey } from '@flotilla/client';
import { planSources } from '../gateway-source/plan-sources.ts';
import { SourceTable } from '../gateway-source/source-table.ts';
import { isSystemSlice, systemPeers } from '../policies/system-peers.ts';
import { SyncLoop } from '../sync-loop.ts';
import { WarningReporter } from '../warnings.ts';
import type { ProxyNode } from './node.ts';

const nodeIndex = 'endpoint-node';

const nodesOf = ({ endpoints }: EndpointSlice) => [...new Set(endpoints?.flatMap(({ nodeName }) => nodeName ?? []))];

/** Keeps the tables current that give the gateway its private address. */
export function gatewaySourceLoop(node: ProxyNode): SyncLoop {
  const { config, context, optional, kernel } = node;
  const { nodeName } = config;
  const { services, slices, nodes } = node.informers;
  const { namespace, name } = gatewaySource.since;
  const since = optional.informer(resourceTypes.configMaps, { namespace, fieldSelector: `metadata.name=${name}` });
  // An Ingress may lead to a headless Service.
  const headless = optional.informer(resourceTypes.endpointSlices, { labelSelector: 'service.kubernetes.io/headless' });
  const tables = node.clusterCidrs.map((cidr) => new SourceTable(familyOf(cidr), kernel));
  const reporter = new WarningReporter(node.warn, context.log);

  const sync = async () => {
    // Until all is known, the tables of the previous process stay.
    if (!node.hasSynced() || !since.hasSynced || !headless.hasSynced) return true;
    const { pods, warnings } = planSources({
      nodeName,
      slices: [slices, headless].flatMap((informer) => informer.byIndex(nodeIndex, nodeName)),
      serviceOf: ({ metadata }) =>
        services.get(joinKey(metadata.namespace, metadata.labels?.['kubernetes.io/service-name'] ?? '')),
      since: since.list()[0],
    });
    reporter.report(warnings);
    const gateways = systemPeers((key) => slices.get(key), nodes.list()).flatMap(({ sources }) => sources);
    for (const table of tables) await table.apply(pods, gateways);
    return true;
  };
  const loop = new SyncLoop("applying the gateway's source address", sync, context);

  const changed = () => loop.changed();
  const onSlices = (...versions: readonly EndpointSlice[]) => {
    if (versions.some((slice) => isSystemSlice(slice) || nodesOf(slice).includes(nodeName))) changed();
  };
  for (const informer of [slices, headless]) {
    informer.addIndex(nodeIndex, nodesOf);
    informer.addHandler({ added: onSlices, updated: onSlices, deleted: onSlices });
  }
  services.addHandler({ added: changed, updated: changed, deleted: changed });
  since.addHandler({ added: changed, deleted: changed });
  node.requests.on('nodes', changed);
  Promise.all([since.synced(context.signal), headless.synced(context.signal)]).then(changed, () => {}); // It rejects only on abort.
  return loop;
}
