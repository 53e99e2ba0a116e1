import { randomUUID } from 'node:crypto';
import { StatusError } from '@flotilla/api';
import { ConfigError, defined, errorMessage } from '@flotilla/base';
import { presentVolumes } from '@flotilla/client';
import { hasStoreMember, type StateDir } from '@flotilla/cluster';
import {
  type Controller,
  type MoveVolumes,
  type RetireRequest,
  type RetireSite,
  retireController,
  type VolumeAccess,
} from '@flotilla/operations';
import { systemClock } from '@flotilla/process';
import { connectAsAdmin, withClient } from '../../cluster/api-clients.js';
import { readyMembers, type StoreMembers, withStore } from '../../cluster/store-members.js';
import type { Operation, Print } from '../../local/operation.js';
import { loadMachine } from '../../local/preconditions.js';
import { resolveEndpoint } from '../shared/locate-endpoint.js';
import { type OperationWithSteps, withSteps } from '../shared/with-steps.js';

/** Takes a machine out of the cluster. It deletes no data there. */
export function retireNode(
  state: StateDir,
  request: RetireRequest,
  access: VolumeAccess,
): Operation & Required<Pick<Controller, 'undo'>>;
/**
 * The arguments of release 0.5. Warnings go to the `print` of `runOperation`, like all other output.
 * @deprecated Pass a `VolumeAccess`, with which a move checks for room first, and can be called off.
 */
export function retireNode(state: StateDir, request: RetireRequest, moveVolumes: MoveVolumes, print: Print): OperationWithSteps;
export function retireNode(
  state: StateDir,
  request: RetireRequest,
  access: VolumeAccess | MoveVolumes,
  print?: Print,
): Operation {
  const site: MachineSite = {
    self: loadMachine(state).host.name,
    runId: randomUUID(),
    ...memberAccess(state, request.node),
    async endpoint() {
      const text = loadMachine(state).settings.controlPlaneEndpoint;
      return { text, addresses: await resolveEndpoint(text) };
    },
  };
  const controller =
    typeof access === 'function'
      ? withCallerMove(state, request, site, access)
      : retireController(request, { ...access, ...site });
  const operation = { ...controller, isClusterWide: true, needsFollower: true };
  return print === undefined ? operation : withSteps(state, operation, print);
}

type MachineSite = Omit<RetireSite, keyof VolumeAccess>;

/**
 * A retirement whose volumes the caller's function moves. Such a caller passes no client and closes none, so each
 * observation and each step opens its own. They never overlap.
 */
function withCallerMove(state: StateDir, request: RetireRequest, machine: MachineSite, moveVolumes: MoveVolumes): Controller {
  let client: RetireSite['client'] | undefined;
  const connected = <T>(work: () => Promise<T>): Promise<T> =>
    withClient(connectAsAdmin(state.pki), async (opened) => {
      client = opened;
      return work();
    });
  const refuseHeld = () =>
    Promise.reject(
      new ConfigError(`another run has begun to move the volumes; finish it with "flotilla retire ${request.node}"`),
    );
  const site: RetireSite = {
    ...machine,
    callerMove: { moveVolumes, clock: systemClock },
    get client() {
      return defined(client, 'a client is open');
    },
    present: (node, names) => presentVolumes(site.client, node, names),
    copy: refuseHeld,
    discard: refuseHeld,
    update: refuseHeld,
  };
  const connect =
    (planner: Controller['next']): Controller['next'] =>
    async (unfinished) => {
      const plan = await connected(() => planner(unfinished));
      if (plan.kind === 'refuse') return plan;
      return {
        ...plan,
        steps: plan.steps.map((step) => ({
          ...step,
          run: (signal, confirmLock) => connected(async () => step.run(signal, confirmLock)),
        })),
      };
    };
  const controller = retireController(request, site);
  return { ...controller, next: connect(controller.next), undo: connect(controller.undo) };
}

/** @param leaving the machine whose member is to be removed; its address if that member never started, and so has no name */
export function memberAccess(state: StateDir, leaving: string): Pick<RetireSite, 'members' | 'removeMember'> {
  const machine = loadMachine(state);
  const store = <T>(use: (members: StoreMembers) => Promise<T>) =>
    withStore([machine.host.address], state.pki, use).catch((error: unknown) => {
      throw new StatusError(503, 'ServiceUnavailable', errorMessage(error));
    });
  return {
    async members() {
      const listed = hasStoreMember(machine) ? await store((members) => members.identified()) : [];
      const hosts = listed
        .filter(({ name, address }) => name !== '' || address === leaving)
        .map((member) => ({ ...member, name: member.name || member.address }));
      const others = hosts.filter(({ name }) => name !== leaving).map(({ address }) => address);
      const ready = others.length < hosts.length ? await readyMembers(others, state.pki) : [];
      return hosts.map((host) => ({ ...host, isReady: ready.includes(host.address) }));
    },
    removeMember: (member) => store((members) => members.remove(member)),
  };
}
