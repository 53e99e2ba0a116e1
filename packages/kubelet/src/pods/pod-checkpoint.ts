import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Container, jsonText, type Pod } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import { writeFileAtomic } from '@flotilla/process';
import { podKey } from '../pod-model/pod-state.js';

const fileName = 'termination.json';

/**
 * Stores the immutable fields that a graceful termination needs, for a kubelet that cannot reach the API.
 * @returns whether it was stored; a full disk must not keep the pod from being synced
 */
export function saveCheckpoint(podDir: string, pod: Pod, log: Logger): boolean {
  const { containers, initContainers = [], terminationGracePeriodSeconds } = pod.spec;
  const trim = ({ name, ports, restartPolicy, lifecycle }: Container) => ({ name, ports, restartPolicy, lifecycle });
  const spec = { terminationGracePeriodSeconds, containers: containers.map(trim), initContainers: initContainers.map(trim) };
  try {
    writeFileAtomic(join(podDir, fileName), jsonText(spec), { directoryMode: 0o755, durable: false });
    return true;
  } catch (error) {
    log.warn({ err: error, pod: podKey(pod) }, 'failed to write the pod checkpoint; retrying at the next sync');
    return false;
  }
}

/** Without a readable checkpoint a pod has no hooks and the default grace period. */
export async function readCheckpoint(podDir: string): Promise<Pod['spec']> {
  try {
    // Written by saveCheckpoint.
    return JSON.parse(await readFile(join(podDir, fileName), 'utf8')) as Pod['spec'];
  } catch {
    return { containers: [] };
  }
}
