import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { flagOf, type ProcessSpec, type StateDir, writePrivate } from '@flotilla/cluster';

/**
 * The file that exists while the cluster's placement of a process differs from its default. It keeps that placement across
 * a start without the API.
 */
function markerOf({ data }: StateDir, { name, placement }: ProcessSpec): string {
  return join(data, `${name}.${placement?.isDefault ? 'off' : 'on'}`);
}

/** Whether a process runs on its host, by the last known choice of the cluster. */
export function wasPlaced(state: StateDir, spec: ProcessSpec): boolean {
  if (spec.placement === undefined) return true;
  const isOverridden = existsSync(markerOf(state, spec));
  return spec.placement.isDefault !== isOverridden;
}

export function recordPlaced(state: StateDir, spec: ProcessSpec, isPlaced: boolean): void {
  if (isPlaced === wasPlaced(state, spec)) return;

  // Delete the saved state of a process that leaves this host, because a gateway's includes TLS keys.
  const checkpoints = flagOf(spec, 'checkpoint-dir');
  if (!isPlaced && checkpoints !== undefined) rmSync(checkpoints, { recursive: true, force: true });

  if (isPlaced === spec.placement?.isDefault) rmSync(markerOf(state, spec));
  else writePrivate(markerOf(state, spec), '');
}
