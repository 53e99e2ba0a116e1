// Kept for programs that were written against earlier releases.

import { ConfigError, defined } from '@flotilla/base';
import { presentVolumes } from '@flotilla/client';
import type { StateDir } from '@flotilla/cluster';
import {
  type Controller,
  type MoveVolumes,
  type RetireRequest,
  type RetireSite,
  retireController,
  type VolumeAccess,
} from '@flotilla/operations';
import { systemClock } from '@flotilla/process';
import { connectAsAdmin, withClient } from './cluster/api-clients.js';
import { changeCidrs as cidrsOperation } from './commands/change/change-cidrs.js';
import { changeWireguard as wireguardOperation } from './commands/change/change-wireguard.js';
import { machineSite, retireNode as retireOperation } from './commands/retire/retire.js';
import { runOperation } from './commands/shared/run-operation.js';
import type { Cidrs } from './config/standard-cidrs.js';
import type { Operation, Print, Step } from './local/operation.js';

export {
  /** @deprecated Use `waitForHealthyProcesses`. */
  waitForHealthyProcesses as allHealthy,
  /** @deprecated Use `waitForStoreListener`. */
  waitForStoreListener as storeListens,
} from './cluster/readiness.js';

/** An operation that also has the two methods which every operation had in release 0.5. */
type OperationWithSteps = Operation & {
  /** Checks the preconditions and changes nothing. */
  prepare(abandoned?: unknown): Promise<void>;
  steps(input?: unknown): readonly Step[];
};

/**
 * Serves programs that take an operation's steps themselves. A controller plans each step after the one before it,
 * and holds the cluster's lock throughout, so such a program gets one step that runs the whole operation.
 */
function withSteps(state: StateDir, operation: Operation, print: Print): OperationWithSteps {
  return {
    ...operation,
    prepare: () => runOperation(state, operation, { print: () => {}, dryRun: true }),
    steps: () => [{ id: 'run', title: `Run "${operation.command}"`, run: () => runOperation(state, operation, { print }) }],
  };
}

/** Adds IPv6 to a running cluster. */
export function changeCidrs(state: StateDir, wanted: Cidrs): Operation;
/** @deprecated The arguments of release 0.5. Pass `print` only to `runOperation`. */
export function changeCidrs(state: StateDir, wanted: Cidrs, print: Print): OperationWithSteps;
export function changeCidrs(state: StateDir, wanted: Cidrs, print?: Print): Operation {
  const operation = cidrsOperation(state, wanted);
  return print === undefined ? operation : withSteps(state, operation, print);
}

/** Turns WireGuard on or off on every machine. Only the proxies restart. */
export function changeWireguard(state: StateDir, enabled: boolean, mtu: number | undefined): Operation;
/** @deprecated The arguments of release 0.5. Pass `print` only to `runOperation`. */
export function changeWireguard(state: StateDir, enabled: boolean, mtu: number | undefined, print: Print): OperationWithSteps;
export function changeWireguard(state: StateDir, enabled: boolean, mtu: number | undefined, print?: Print): Operation {
  const operation = wireguardOperation(state, enabled, mtu);
  return print === undefined ? operation : withSteps(state, operation, print);
}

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
  const operation =
    typeof access === 'function' ? retireWithCallerMove(state, request, access) : retireOperation(state, request, access);
  return print === undefined ? operation : withSteps(state, operation, print);
}

/**
 * A retirement whose volumes the caller's function moves. Such a caller passes no client and closes none, so each
 * observation and each step opens its own. They never overlap.
 */
function retireWithCallerMove(state: StateDir, request: RetireRequest, moveVolumes: MoveVolumes): Operation {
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
    ...machineSite(state, request.node),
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
  return {
    ...controller,
    next: connect(controller.next),
    undo: connect(controller.undo),
    isClusterWide: true,
    needsFollower: true,
  };
}
