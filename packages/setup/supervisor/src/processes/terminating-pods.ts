import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessSpec } from '@flotilla/cluster';

export interface TerminatingPod {
  /** The pod, as `namespace/name`. */
  readonly pod: string;
  readonly graceSeconds: number;
}

/** Lists the pods that kubelets are still terminating after SIGUSR2, which tells a kubelet to terminate its pods and exit. */
export function terminatingPods(specs: readonly ProcessSpec[]): readonly TerminatingPod[] {
  return specs.flatMap(({ podsRootDir }) => {
    if (podsRootDir === undefined) return [];
    try {
      // The cast is safe, because Flotilla's kubelet writes this file.
      return JSON.parse(readFileSync(join(podsRootDir, 'terminating.json'), 'utf8')) as TerminatingPod[];
    } catch {
      return []; // the file exists only while pods are terminating
    }
  });
}

export function longestGraceMs(pods: readonly TerminatingPod[]): number {
  return Math.max(0, ...pods.map(({ graceSeconds }) => graceSeconds * 1_000));
}
