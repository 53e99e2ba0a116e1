import { existsSync, readdirSync } from 'node:fs';
import { shellWords } from '@flotilla/base';
import { defaultStateDir, type Machine, openCluster, type SavedCluster, type StateDir } from '@flotilla/cluster';
import { withClient } from '../../cluster/api-clients.js';
import { observeUpgrade } from './observe-upgrade.js';
import type { MachineVersion } from './order.js';
import { relevantNotes, type UpgradeFacts } from './relevant-notes.js';

/**
 * The lines that name the release notes and legacy switches that concern a machine's cluster. Only a control plane
 * may read the objects that decide this, so any other machine gets only the lines about itself.
 */
export async function clusterNotes(
  state: StateDir,
  { specs }: SavedCluster,
  machine: Machine,
  machines: readonly MachineVersion[],
): Promise<readonly string[]> {
  const kubelet = observeKubelet(state, specs);
  if (!machine.controlPlane)
    return relevantNotes({ machines: [], present: new Set(), unknown: new Set(), kept: new Set(), kubelet });
  const observed = await withClient(openCluster({ stateDir: state.root }), (client) => observeUpgrade(client, machine.settings));
  return relevantNotes({ ...observed, machines, kubelet });
}

function observeKubelet(state: StateDir, specs: SavedCluster['specs']): UpgradeFacts['kubelet'] {
  const spec = specs.find(({ podsRootDir }) => podsRootDir !== undefined);
  if (spec?.podsRootDir === undefined || !existsSync(spec.podsRootDir)) return undefined;
  const selection = state.root === defaultStateDir ? [] : ['--state-dir', state.root];
  return {
    restartCommand: shellWords('flotilla', 'restart', spec.name, ...selection),
    rootDir: spec.podsRootDir,
    files: new Set(readdirSync(spec.podsRootDir)),
  };
}
