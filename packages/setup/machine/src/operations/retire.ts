import { hasReason, ignoreNotFound, isReady, type Pod, resourceTypes } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { hasStoreMember, type Machine, type StateDir } from '@flotilla/cluster';
import { ConfigError, flotillaVersionIn } from '@flotilla/process';
import { asAdmin } from '../bootstrap/api-clients.js';
import { apiServerAddresses } from '../bootstrap/join-as-control-plane.js';
import { internalAddress, retiredAnnotation } from '../bootstrap/node-state.js';
import { readyMembers, withStore } from '../bootstrap/store-members.js';
import { drainWaitMs, nodeWaitMs } from '../limits.js';
import { probePort } from '../preflight/probe-server.js';
import type { Operation, Print } from '../steps/operation.js';
import { waitFor } from '../wait-for.js';
import { resolveEndpoint } from './change-endpoint.js';
import {
  checkQuorum,
  hasEnded,
  isDrained,
  planVolumes,
  podName,
  type RetireRequest,
  usesVolume,
  type VolumePlan,
} from './plan-retirement.js';
import { listNodes, loadMachine, refuseOlderMachines } from './preconditions.js';

/** Copies volumes to another node and points them there. It calls `stopUsers` once no new pod can mount them. */
type MoveVolumes = (
  move: { readonly from: string; readonly to: string; readonly names: readonly string[] },
  stopUsers: () => Promise<void>,
) => Promise<void>;

interface Retirement extends VolumePlan {
  readonly address: string;
  readonly isRunning: boolean;
  /** Whether a supervisor runs there, which stops the machine when told. */
  readonly isSupervised: boolean;
  readonly isMember: boolean;
}

/** Takes a machine out of the cluster. It deletes no data there. */
export function retireNode(
  state: StateDir,
  request: RetireRequest,
  moveVolumes: MoveVolumes,
  print: Print,
): Operation<Retirement> {
  const machine = loadMachine(state);
  const { node: name, to, force } = request;
  if (!machine.controlPlane || machine.host.name === name)
    throw new ConfigError(`run this command on a control plane other than ${name}; if there is none, join one first`);
  const api = <T>(use: (client: ApiClient) => Promise<T>) => asAdmin(state.pki, 'respond', use);
  const patchNode = (patch: object) => api((client) => client.resource(resourceTypes.nodes).patch(name, patch));
  return {
    name: 'retire',
    command: `flotilla retire ${name}${to === undefined ? '' : ` --to ${to}`}${force ? ' --force' : ''}`,
    async prepare() {
      const plan = await api((client) => planRetirement(state, machine, client, request));
      for (const loss of plan.losses) print(`[retire] Warning: ${loss}`);
      return plan;
    },
    steps: ({ address, isRunning, isSupervised, isMember, move }) => [
      { title: `Cordon ${name}`, isDone: () => !isRunning, run: () => patchNode({ spec: { unschedulable: true } }) },
      { title: 'Evict its pods', isDone: () => !isRunning, run: () => api((client) => evictPods(client, name, isDrained)) },
      {
        title: `Move to ${move?.to}: ${move?.titles}`,
        isDone: () => move === undefined,
        run: () => move && moveVolumes({ ...move, from: name }, () => api((client) => evictUsers(client, name, move.names))),
      },
      {
        title: `Stop ${name}`,
        isDone: () => !isSupervised,
        async run() {
          if (isMember) await keepQuorum(state, machine, name, address);
          await patchNode({ metadata: { annotations: { [retiredAnnotation]: 'true' } } });
          await waitFor(`${name} to stop`, drainWaitMs, async () => {
            const isUp = (await probePort(address, 10_250)) === 'open' || (await api(apiServerAddresses)).includes(address);
            return isUp ? undefined : true;
          });
        },
      },
      {
        title: 'Remove its store member',
        isDone: () => !isMember,
        run: () =>
          waitFor('the store to remove the member', nodeWaitMs, () =>
            withStore([machine.host.address], state.pki, (store) => store.remove({ name, address })),
          ),
      },
      {
        title: 'Delete its Node',
        async run() {
          await api((client) => client.resource(resourceTypes.nodes).delete(name).catch(ignoreNotFound));
          print(
            `[retire] ${name} is retired, and still has its data${isSupervised ? '' : '. Keep it off, or it registers again'}`,
          );
        },
      },
    ],
  };
}

async function planRetirement(state: StateDir, machine: Machine, client: ApiClient, request: RetireRequest): Promise<Retirement> {
  const name = request.node;
  const nodes = await listNodes(state);
  const node = nodes.find(({ metadata }) => metadata.name === name);
  const member = (await storeHosts(state, machine)).find((host) => host.name === name);
  const address = member?.address ?? (node && internalAddress(node));
  if (address === undefined) throw new ConfigError(`there is no node "${name}"; see "kubectl get nodes"`);
  const endpoint = machine.settings.controlPlaneEndpoint;
  if ((await resolveEndpoint(endpoint)).every((one) => one === address))
    throw new ConfigError(`cannot retire ${name}: it is the API endpoint ${endpoint}; run "flotilla change endpoint" first`);
  const isMember = member !== undefined;
  if (isMember) await keepQuorum(state, machine, name, address);
  if (node === undefined) return { address, isMember, isRunning: false, isSupervised: false, losses: [] };
  const isRunning = isReady(node);
  if (isRunning) refuseOlderMachines([node]);
  const isSupervised = isRunning && flotillaVersionIn(node.status?.nodeInfo?.kubeletVersion ?? '') !== undefined;
  const volumes = (await client.resource(resourceTypes.persistentVolumes).list()).items;
  return {
    address,
    isMember,
    isRunning,
    isSupervised,
    ...planVolumes(node, request, { nodes, volumes, pods: await podsOn(client, name) }),
  };
}

async function storeHosts({ pki }: StateDir, machine: Machine) {
  return hasStoreMember(machine) ? withStore([machine.host.address], pki, (store) => store.hosts()) : [];
}

async function keepQuorum(state: StateDir, machine: Machine, name: string, leaving: string): Promise<void> {
  const remaining = (await storeHosts(state, machine)).flatMap(({ address }) => (address === leaving ? [] : address));
  checkQuorum(name, remaining, await readyMembers(remaining, state.pki));
}

async function podsOn(client: ApiClient, node: string) {
  return (await client.resource(resourceTypes.pods).list({ fieldSelector: `spec.nodeName=${node}` })).items;
}

/** Evicts the pods that tolerate the cordon and have one of the volumes. */
async function evictUsers(client: ApiClient, node: string, names: readonly string[]): Promise<void> {
  const { items } = await client.resource(resourceTypes.persistentVolumes).list();
  const volumes = items.filter(({ metadata }) => names.includes(metadata.name));
  await evictPods(client, node, (pod) => !hasEnded(pod) && volumes.some((volume) => usesVolume(pod, volume)));
}

/** Evicts the selected pods within their disruption budgets, and waits until they are gone. Replacements are left alone. */
async function evictPods(client: ApiClient, node: string, isSelected: (pod: Pod) => boolean): Promise<void> {
  const uids = new Set((await podsOn(client, node)).filter(isSelected).map(({ metadata }) => metadata.uid));
  await waitFor(`the pods of ${node} to stop`, drainWaitMs, async (reached) => {
    const left = (await podsOn(client, node)).filter((pod) => uids.has(pod.metadata.uid) && !hasEnded(pod));
    if (left.length === 0) return true;
    reached(String(left.length));
    const states = left.map(async (pod) => {
      const { name, namespace, uid, deletionTimestamp } = pod.metadata;
      const body = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      };
      try {
        if (deletionTimestamp === undefined)
          await client.request({ method: 'POST', path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, body });
      } catch (error) {
        if (!hasReason(error, 'NotFound', 'Conflict')) return `${podName(pod)} (${errorMessage(error)})`;
      }
      return podName(pod);
    });
    throw new Error((await Promise.all(states)).join(', '));
  });
}
