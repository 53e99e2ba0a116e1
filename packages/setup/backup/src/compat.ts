// Kept for programs that were written against earlier releases.

import {
  backupAnnotations,
  ignoreNotFound,
  matchesTerm,
  type Persisted,
  type PersistentVolume,
  resourceTypes,
} from '@flotilla/api';
import type { ControlPlane } from './access/control-plane.js';
import { volumeAccess } from './move-volumes.js';
import type { Reporter } from './reporter.js';

type Volume = Persisted<PersistentVolume>;

/**
 * Copies those of the volumes that are on `from`, and then points their PersistentVolumes to the copies.
 * @param stopUsers stops the pods that have the volumes; no new pod can mount them by then
 * @deprecated Use `volumeAccess` with `retireNode`, which can be resumed and called off.
 */
export async function moveVolumes(
  plane: ControlPlane,
  { from, to, names }: { readonly from: string; readonly to: string; readonly names: readonly string[] },
  stopUsers: () => Promise<void>,
  reporter: Reporter,
): Promise<void> {
  const access = volumeAccess(plane, reporter);
  const volumes = plane.client.resource(resourceTypes.persistentVolumes);

  const source = await plane.client.resource(resourceTypes.nodes).get(from);
  const moving = (await volumes.list()).items
    .filter(({ spec }) => spec?.nodeAffinity?.required?.nodeSelectorTerms.some((term) => matchesTerm(term, source)))
    .flatMap(({ metadata }) => (names.includes(metadata.name) ? metadata.name : []));

  const hold = async (reason: string | null) => {
    const metadata = { annotations: { [backupAnnotations.restorePending]: reason } };
    for (const name of moving) await volumes.patch(name, { metadata }, { type: 'merge' }).catch(ignoreNotFound);
  };

  const copies = new Map<string, (volume: Volume) => Volume>();
  try {
    await hold(`It is moving from ${from} to ${to}.`);
    await stopUsers();
    for (const name of moving) copies.set(name, await access.copy(name, from, to, new AbortController().signal));
    await access.update(moving, (stored) => stored.map((volume) => copies.get(volume.metadata.name)?.(volume) ?? volume));
  } finally {
    await hold(null);
  }
}
