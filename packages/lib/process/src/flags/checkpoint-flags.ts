import type { Command } from 'commander';

export interface CheckpointFlags {
  readonly checkpointDir?: string;
  readonly checkpointNode?: string;
}

/** Adds the flags of a daemon that can start without the API. */
export function addCheckpointFlags(command: Command): void {
  command
    .option('--checkpoint-dir <directory>', 'save API objects here, and use them if the API is unreachable at startup')
    .option('--checkpoint-node <name>', "this host's node; after a reboot, its pods are not restored from --checkpoint-dir");
}

/** The `checkpoints` option of an API client. */
export function checkpointOptions({ checkpointDir, checkpointNode }: CheckpointFlags) {
  return checkpointDir ? { directory: checkpointDir, nodeName: checkpointNode } : undefined;
}
