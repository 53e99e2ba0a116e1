import { isDeepStrictEqual } from 'node:util';
import { writePrivate } from '../pki/write-private.js';
import type { StateDir } from '../state-dir.js';
import { clusterOf, kubeletConfigFile, type Machine, machineProcesses, proxyConfigFile } from '../topology/machine.js';
import type { ProcessSpec } from '../topology/process-spec.js';
import { stopProcesses } from '../verbs/down/stop-cluster.js';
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
  ) {
    stopService();
    await stopProcesses(state);
  }
  if (kubeletConfiguration !== undefined) writePrivate(kubeletConfigFile(state), kubeletConfiguration);
  if (proxyConfiguration !== undefined) writePrivate(proxyConfigFile(state), proxyConfiguration);
  state.save({ cluster: clusterOf(machine), specs, machine });
  return specs;
}
