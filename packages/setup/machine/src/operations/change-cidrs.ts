import { networkInterfaces } from 'node:os';
import type { Node } from '@flotilla/api';
import { cidrOf, cidrsOverlap, splitCidrs } from '@flotilla/base';
import { type ClusterSettings, keepsCidrs, type StateDir } from '@flotilla/cluster';
import { ConfigError, systemClock } from '@flotilla/process';
import { ipv6Problem } from '@flotilla/system';
import { asAdmin } from '../bootstrap/api-clients.js';
import { nextRevision, publishEndpoint } from '../bootstrap/endpoint-settings.js';
import { downloadSettings } from '../bootstrap/publish-cluster-config.js';
import { checkSubnets } from '../joining/cluster-settings.js';
import { nodeWaitMs } from '../limits.js';
import type { Operation, Print } from '../steps/operation.js';
import { waitFor } from '../wait-for.js';
import { waitForEndpointAdoption } from './change-endpoint.js';
import { listNodes, loadMachine, refuseOlderMachines } from './preconditions.js';

type Cidrs = Pick<ClusterSettings, 'podSubnet' | 'serviceSubnet'>;

/** Adds IPv6 to a running cluster. */
export function changeCidrs(state: StateDir, wanted: Cidrs, print: Print): Operation<ClusterSettings> {
  return {
    name: 'cidrs',
    command: `flotilla change cidrs --pod-network-cidr ${wanted.podSubnet} --service-cidr ${wanted.serviceSubnet}`,
    async prepare() {
      if (!loadMachine(state).controlPlane) throw new ConfigError('this changes the whole cluster; run it on a control plane');
      const nodes = await listNodes(state);
      refuseOlderMachines(nodes);
      const current = await asAdmin(state.pki, 'return the configuration', downloadSettings);
      const next = { ...current, ...wanted };
      checkSubnets(next);
      if (!keepsCidrs(current.podSubnet, wanted.podSubnet) || !keepsCidrs(current.serviceSubnet, wanted.serviceSubnet))
        throw new ConfigError(
          `pods and Services have addresses in ${current.podSubnet} and ${current.serviceSubnet}, so those cannot change; an IPv6 CIDR can only be added after each`,
        );
      if (current.podSubnet === wanted.podSubnet) return current;
      checkHost(wanted);
      return { ...next, endpointRevision: nextRevision(current, systemClock.wallMs()) };
    },
    steps: (next) => [
      {
        title: 'Publish the CIDRs',
        run: () => asAdmin(state.pki, 'store the configuration', (client) => publishEndpoint(client, state.pki, next)),
      },
      {
        title: 'Wait for every machine to adopt them, one control plane at a time',
        run: () => waitForEndpointAdoption(state, next, (line) => print(line.replace('[endpoint]', '[cidrs]'))),
      },
      {
        title: 'Wait for every node to get its pod CIDRs',
        async run() {
          const hasAll = ({ spec }: Node) => spec?.podCIDRs?.length === splitCidrs(next.podSubnet).length;
          await waitFor('the pod CIDRs', nodeWaitMs, async () => (await listNodes(state)).every(hasAll) || undefined);
          print('[cidrs] Running pods keep their addresses; replace them with "kubectl rollout restart"');
        },
      },
    ],
  };
}

/** The change cannot be undone, and a proxy does not start with a CIDR that overlaps a network of its host. */
function checkHost({ podSubnet, serviceSubnet }: Cidrs): void {
  const problem = ipv6Problem();
  if (problem !== undefined) throw new ConfigError(problem);
  const networks = Object.values(networkInterfaces()).flatMap((entries = []) => entries.flatMap(({ cidr }) => cidr ?? []));
  for (const added of [podSubnet, serviceSubnet].flatMap((cidrs) => splitCidrs(cidrs).slice(1))) {
    const clash = networks.find((network) => cidrsOverlap(cidrOf(network), cidrOf(added)));
    if (clash !== undefined) throw new ConfigError(`${added} overlaps a network of this host: ${clash}; choose another CIDR`);
  }
}
