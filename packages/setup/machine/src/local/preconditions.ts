import type { Machine, StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import type { SupervisedDir } from '@flotilla/supervisor';

/** @throws ConfigError unless this is a control plane or node of a cluster */
export function loadMachine(state: StateDir): Machine {
  const machine = state.loadToChange()?.machine;
  if (machine === undefined)
    throw new ConfigError(
      `${state.root} was not created by "flotilla init" or "join"; run this on a control plane, or pass --filename`,
    );
  refuseRetired(machine);
  return machine;
}

/** Whether the first `init` has completed on this machine. If so, an unfinished `init` in the journal is a later run. */
export function hasBeenSetUp(machine: Machine | undefined): boolean {
  if (machine?.setup !== undefined) return !machine.setup.isFirst;
  // A completed setup leaves no `setup`, and release 0.7 never recorded one.
  return machine?.settingsProgress !== undefined;
}

export function refuseRetired(machine: Machine | undefined): void {
  if (machine?.successor !== undefined)
    throw new ConfigError(
      'this machine was replaced by another one of its name; "flotilla status" says how to rescue its volumes',
    );
  if (machine?.isRetired === true)
    throw new ConfigError(
      'this machine was retired from its cluster; "flotilla reset --dry-run" lists the volumes that are left here',
    );
}

export async function isRunning(state: SupervisedDir): Promise<boolean> {
  return (await state.control.supervisor()) !== undefined;
}

export async function refuseStopped(state: SupervisedDir): Promise<void> {
  refuseRetired(state.load()?.machine);
  if (!(await isRunning(state)))
    throw new ConfigError('the cluster is not running here; run "flotilla start" on a machine, or "flotilla up"');
}
