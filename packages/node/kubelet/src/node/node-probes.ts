import { mkdirSync, watch } from 'node:fs';
import { type NodeStatus, nodeProbeConditions } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { markBuiltInNetwork, type NodeProbeResult, type PodPath } from '@flotilla/system';

/** The conditions for the node's probes. One that the Node has, but for which there is no result now, becomes Unknown. */
export function probeResultConditions(results: readonly NodeProbeResult[], old: NodeStatus | undefined): NodeProbeResult[] {
  return nodeProbeConditions.flatMap((type): NodeProbeResult | [] => {
    const result = results.find((candidate) => candidate.type === type);
    if (result !== undefined || !old?.conditions?.some((condition) => condition.type === type)) return result ?? [];
    return { type, status: 'Unknown', reason: 'NoRecentResult', message: 'This probe is not running.' };
  });
}

/** Calls `onChange` when a result file is replaced or removed. If that fails, the periodic status update still reads them. */
export function watchProbeResults(directory: string, onChange: () => void, log: Logger, signal: AbortSignal): void {
  const warn = (err: unknown) => log.warn({ err, directory }, 'failed to watch the probe results; they are reported later');
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    watch(directory, { signal }, (event, name) => event === 'rename' && name?.endsWith('.json') && onChange()).on('error', warn);
  } catch (err) {
    warn(err);
  }
}

/** Lets the proxy probe the pod network, unless that belongs to a network add-on. Never rejects. */
export async function allowNetworkProbes(
  directory: string,
  runtime: ContainerRuntime,
  path: PodPath,
  log: Logger,
): Promise<void> {
  try {
    markBuiltInNetwork(directory, (await runtime.usesBuiltInNetwork?.()) === true ? path : undefined);
  } catch (err) {
    log.debug({ err }, 'failed to record the kind of pod network; retrying at the next update of the Node');
  }
}
