import { isDeepStrictEqual } from 'node:util';
import {
  clusterOf,
  kubeletConfigFile,
  type Machine,
  machineProcesses,
  type ProcessSpec,
  proxyConfigFile,
  type StateDir,
  writePrivate,
} from '@flotilla/cluster';
import { stopProcesses } from '@flotilla/supervisor';
import { stopService } from './service.js';

/** Saves a machine's configuration. If it differs from an earlier one, stops the processes, so that the next start applies it. Pods keep running. */
export async function configureMachine(state: StateDir, machine: Machine): Promise<readonly ProcessSpec[]> {
  const { pki, data } = state;
  const specs = machineProcesses(machine, { pki, data });
  const { kubeletConfiguration, proxyConfiguration } = machine.settings;
  const before = state.load();
  if (
    before !== undefined &&
    !isDeepStrictEqual(
      [before.specs, before.machine?.settings.kubeletConfiguration, before.machine?.settings.proxyConfiguration],
      [specs, kubeletConfiguration, proxyConfiguration],
    )
  )
    await stopDaemons(state);
  if (kubeletConfiguration !== undefined) writePrivate(kubeletConfigFile(state), kubeletConfiguration);
  if (proxyConfiguration !== undefined) writePrivate(proxyConfigFile(state), proxyConfiguration);
  saveMachine(state, machine);
  return specs;
}

/** Saves a machine's configuration, for the supervisor's next start or reload. */
export function saveMachine(state: StateDir, machine: Machine): void {
  const { pki, data } = state;
  state.save({ cluster: clusterOf(machine), specs: machineProcesses(machine, { pki, data }), machine });
}

/** Stops the supervisor and its daemons. Pods keep running. */
export async function stopDaemons(state: StateDir): Promise<void> {
  await stopService();
  await stopProcesses(state);
}
