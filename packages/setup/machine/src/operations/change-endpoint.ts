import { lookup } from 'node:dns/promises';
import { isIPv4 } from 'node:net';
import { isReady, type Node, resourceTypes } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ClusterSettings, cert, certificateNames, type Machine, type StateDir, splitEndpoint } from '@flotilla/cluster';
import { ConfigError, flotillaVersionIn, systemClock } from '@flotilla/process';
import { findInterface } from '@flotilla/system';
import { asAdmin, connectAsKubelet, withClient } from '../bootstrap/api-clients.js';
import {
  adoptedRevision,
  type EndpointSettings,
  nextRevision,
  publishEndpoint,
  withEndpoint,
} from '../bootstrap/endpoint-settings.js';
import { recordApiServers } from '../bootstrap/known-api-servers.js';
import { internalAddress, isControlPlane } from '../bootstrap/node-state.js';
import { downloadSettings } from '../bootstrap/publish-cluster-config.js';
import { startService } from '../bootstrap/service.js';
import { checkEndpoint, checkPool } from '../joining/cluster-settings.js';
import { nodeWaitMs } from '../limits.js';
import { identityProblem, probePort } from '../preflight/probe-server.js';
import { type Operation, type Print, type RunOptions, runOperation } from '../steps/operation.js';
import { waitFor } from '../wait-for.js';
import { listNodes, loadMachine, refuseOlderMachines } from './preconditions.js';

/** On a control plane, changes the cluster's endpoint. On a node that has missed a change, says where the API is now. */
export function changeEndpoint(
  state: StateDir,
  text: string | undefined,
  virtualIp: string | undefined,
  options: RunOptions,
): Promise<void> {
  const given = text ?? virtualIp;
  if (given === undefined) throw new ConfigError('give the new endpoint as HOST[:PORT], or --virtual-ip');
  if (virtualIp !== undefined && !isIPv4(virtualIp)) throw new ConfigError(`--virtual-ip: "${virtualIp}" is not an IPv4 address`);
  const machine = loadMachine(state);
  const endpoint = checkEndpoint(given, 'endpoint', machine.bindPort);
  if (machine.controlPlane) return runOperation(state, ofCluster(state, endpoint, virtualIp, options.print), options);
  if (virtualIp !== undefined)
    throw new ConfigError('--virtual-ip changes the whole cluster; run this command on a control plane');
  return runOperation(state, ofNode(state, machine, endpoint), options);
}

function ofCluster(state: StateDir, endpoint: string, virtualIp: string | undefined, print: Print): Operation<EndpointSettings> {
  return {
    name: 'endpoint',
    command: `flotilla change endpoint ${endpoint}${virtualIp === undefined ? '' : ` --virtual-ip ${virtualIp}`}`,
    async prepare() {
      const nodes = await listNodes(state);
      refuseOlderMachines(nodes);
      const current = await asAdmin(state.pki, 'return the configuration', downloadSettings);
      const next = planEndpoint(current, endpoint, virtualIp, nodes.map(internalAddress), systemClock.wallMs());
      checkPool(withEndpoint(current, next), '');
      const addresses = await resolveEndpoint(endpoint);
      if (virtualIp === undefined && addresses.includes(current.virtualIp ?? ''))
        throw new ConfigError(
          `${endpoint} leads to the virtual IP, which would be removed; add --virtual-ip ${current.virtualIp}`,
        );
      if (virtualIp !== undefined && virtualIp !== current.virtualIp) await checkVirtualIp(virtualIp, nodes);
      if (!addresses.includes(virtualIp ?? '')) await checkApiAt(state, endpoint);
      return next;
    },
    steps: (next) => [
      {
        title: `Publish the endpoint ${endpoint}`,
        run: () => asAdmin(state.pki, 'store the configuration', (client) => publishEndpoint(client, state.pki, next)),
      },
      {
        title: 'Wait for every machine to adopt it, one control plane at a time',
        run: () => waitForEndpointAdoption(state, next, print),
      },
      {
        title: `Check that the API responds at ${endpoint}`,
        async run() {
          const { host } = splitEndpoint(endpoint);
          await waitFor(`the API at ${endpoint}`, nodeWaitMs, async () => {
            const problem = await identityProblem(endpoint, isIPv4(host) ? '' : host, cert(state, certificateNames.ca));
            if (problem !== undefined) throw new Error(problem);
            return true;
          });
          print(`[endpoint] ${state.kubeconfig} now uses https://${endpoint}; set that server in other kubeconfigs`);
        },
      },
    ],
  };
}

/**
 * The previous endpoint stays in the API servers' certificates, so that old kubeconfigs work while it leads there.
 * A machine's address or a virtual IP does not, because it may go to a node later.
 */
export function planEndpoint(
  current: ClusterSettings,
  controlPlaneEndpoint: string,
  virtualIp: string | undefined,
  machineAddresses: readonly string[],
  nowMs: number,
): EndpointSettings {
  if (current.controlPlaneEndpoint === controlPlaneEndpoint && current.virtualIp === virtualIp) return current;
  const { host } = splitEndpoint(current.controlPlaneEndpoint);
  const kept = host === current.virtualIp || machineAddresses.includes(host) ? [] : [host];
  return {
    controlPlaneEndpoint,
    ...(virtualIp !== undefined && { virtualIp }),
    certSANs: [...new Set([...current.certSANs, ...kept])],
    endpointRevision: nextRevision(current, nowMs),
  };
}

export async function resolveEndpoint(endpoint: string): Promise<readonly string[]> {
  const { host } = splitEndpoint(endpoint);
  try {
    return (await lookup(host, { all: true, family: 4 })).map(({ address }) => address);
  } catch (error) {
    throw new ConfigError(`cannot resolve the endpoint ${host} (${errorMessage(error)}); create its DNS record first`);
  }
}

async function checkVirtualIp(virtualIp: string, nodes: readonly Node[]): Promise<void> {
  const inUse = new ConfigError(`--virtual-ip: ${virtualIp} is in use; choose a free address`);
  if (nodes.map(internalAddress).includes(virtualIp)) throw inUse;
  const own = findInterface(virtualIp, undefined)?.address;
  const isOutside = (address: string) => address !== own && findInterface(address, undefined)?.address !== own;
  if (own === undefined || nodes.filter(isControlPlane).map(internalAddress).some(isOutside))
    throw new ConfigError(
      `--virtual-ip: ${virtualIp} and all control planes must be in one subnet; choose another address, or use a load balancer`,
    );
  if ((await probePort(virtualIp, splitEndpoint(virtualIp).port)) !== 'unreachable') throw inUse;
}

/** Asks for a name that every API server has, because the endpoint's own may not be in their certificates yet. */
async function checkApiAt(state: StateDir, endpoint: string): Promise<void> {
  const problem = await identityProblem(endpoint, 'kubernetes.default.svc', cert(state, certificateNames.ca));
  if (problem !== undefined)
    throw new ConfigError(
      `${endpoint} does not lead to an API server of this cluster (${problem}); point it at the control planes first`,
    );
}

export async function waitForEndpointAdoption(state: StateDir, next: EndpointSettings, print: Print): Promise<void> {
  const isOurs = ({ status }: Node) => flotillaVersionIn(status?.nodeInfo?.kubeletVersion ?? '') !== undefined;
  const skipped = await waitFor('the machines', nodeWaitMs, async (reached) => {
    const behind = (await listNodes(state)).filter((node) => adoptedRevision(node) < (next.endpointRevision ?? 0));
    const names = behind.filter((node) => isReady(node) && isOurs(node)).map(({ metadata }) => metadata.name);
    reached(names.join());
    if (names.length > 0) throw new Error(`${names.join(', ')}; a failure appears in logs/supervisor.log or the journal there`);
    return behind;
  });
  for (const node of skipped)
    print(
      isOurs(node)
        ? `[endpoint] Warning: ${node.metadata.name} is not ready, and follows when it returns`
        : `[endpoint] Warning: ${node.metadata.name} runs another kubelet; change the server in its kubeconfigs`,
    );
}

function ofNode(state: StateDir, machine: Machine, endpoint: string): Operation {
  return {
    name: 'endpoint',
    command: `flotilla change endpoint ${endpoint}`,
    prepare: () => checkApiAt(state, endpoint),
    steps: () => [
      { title: `Add ${endpoint} to the API servers of this node`, run: () => recordApiServers(state, endpoint, []) },
      {
        title: "Wait for this node to adopt the cluster's endpoint",
        async run() {
          await startService(state);
          await withClient(connectAsKubelet(state, machine), (client) =>
            waitFor('this node to be Ready', nodeWaitMs, async () => {
              const { endpointRevision = 0 } = await downloadSettings(client);
              const node = await client.resource(resourceTypes.nodes).get(machine.host.name);
              return (isReady(node) && adoptedRevision(node) >= endpointRevision) || undefined;
            }),
          );
        },
      },
    ],
  };
}
