// Kept for programs that were written against earlier releases.

import { podIsTerminal, resourceTypes } from '@flotilla/api';
import { type Clock, ConfigError, NotYet, ProgressDeadline, waitFor } from '@flotilla/base';
import type { Api } from './cluster-journal.js';
import { drainWaitMs, pollDelayMs } from './limits.js';
import { evict, inventory } from './retire/requests.js';
import { nodeOf, usesVolume, type Volume } from './retire/volumes.js';

/** Copies volumes to another node and points them there. It calls `stopUsers` once no new pod can mount them. */
export type MoveVolumes = (
  move: { readonly from: string; readonly to: string; readonly names: readonly string[] },
  stopUsers: () => Promise<void>,
) => Promise<void>;

export interface CallerMove {
  readonly moveVolumes: MoveVolumes;
  readonly clock: Clock;
}

/** The step of `retire` that leaves a whole move to the caller's function, as in release 0.5. */
export async function moveByCaller(
  client: Api,
  { moveVolumes, clock }: CallerMove,
  { volumes, from, to }: { readonly volumes: readonly Volume[]; readonly from: string; readonly to: string },
  signal: AbortSignal,
): Promise<undefined> {
  const names = volumes.map(({ metadata }) => metadata.name);

  const stopUsers = async () => {
    const list = async () => (await client.resource(resourceTypes.pods).list({ fieldSelector: `spec.nodeName=${from}` })).items;
    // Their replacements cannot mount the volumes, so only these pods have to stop.
    const users = (await list()).filter((pod) => !podIsTerminal(pod) && volumes.some((volume) => usesVolume(pod, volume)));
    const evictRemaining = async () => {
      const remaining = (await list()).filter((pod) => users.some((user) => user.metadata.uid === pod.metadata.uid));
      const reasons = await Promise.all(remaining.map((pod) => evict(client, pod)));
      return reasons.length === 0 || new NotYet(`these pods to stop: ${reasons.join(', ')}`);
    };
    const deadline = new ProgressDeadline(clock, drainWaitMs, drainWaitMs);
    await waitFor(`the pods of ${from} to stop`, evictRemaining, { clock, signal, deadline, delayMs: pollDelayMs });
  };

  await moveVolumes({ from, to, names }, stopUsers);

  const after = await inventory(client);
  const left = after.volumes.find((volume) => names.includes(volume.metadata.name) && nodeOf(volume, after.nodes) === from);
  if (left !== undefined)
    throw new ConfigError(`${left.metadata.name} is still on ${from} after its move; run "flotilla retire ${from}"`);
}
