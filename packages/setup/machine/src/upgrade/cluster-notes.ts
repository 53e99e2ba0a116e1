import { existsSync, readdirSync } from 'node:fs';
import { type Machine, openCluster, type SavedCluster, type StateDir } from '@flotilla/cluster';
import { withClient } from '../bootstrap/api-clients.js';
import { observeUpgrade } from './observe-upgrade.js';
import type { MachineVersion } from './order.js';
import { relevantNotes } from './relevant-notes.js';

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
  const rootDir = specs.find(({ podsRootDir }) => podsRootDir !== undefined)?.podsRootDir;
  const nodeFiles = rootDir !== undefined && existsSync(rootDir) ? new Set(readdirSync(rootDir)) : undefined;
  if (!machine.controlPlane)
    return relevantNotes({ machines: [], present: new Set(), unknown: new Set(), kept: new Set(), nodeFiles });
  const observed = await withClient(openCluster({ stateDir: state.root }), (client) => observeUpgrade(client, machine.settings));
  return relevantNotes({ ...observed, machines, nodeFiles });
}
