import type { ContainerPort, Probe } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ContainerRuntime, RuntimeError } from '@flotilla/runtimes';
import { checkGrpc } from './check-grpc.js';
import { checkHttp, checkTcp } from './check-network.js';
import { httpTarget } from './http-get.js';
import { PortError, portNumber } from './port-number.js';

export interface Verdict {
  readonly healthy: boolean;
  /** For the event: `HTTP probe failed with statuscode: 503`. */
  readonly output: string;
  /** Healthy, but something is to be told. */
  readonly warning?: string;
  /** The question could not be put, which says nothing of the container: such an attempt does not count. */
  readonly isVoid?: boolean;
}

export interface ProbeTarget {
  readonly runtime: ContainerRuntime;
  readonly containerId: string;
  readonly podIp: string;
  readonly ports: readonly ContainerPort[];
}

/** One attempt at a probe or hook. Never throws: what cannot be asked is not healthy. */
export async function check(probe: Probe, target: ProbeTarget, timeoutMs: number): Promise<Verdict> {
  try {
    if (probe.exec !== undefined) return await checkExec(probe.exec.command ?? [], target, timeoutMs);
    if (probe.httpGet !== undefined) return await checkHttp(httpTarget(probe.httpGet, target.podIp, target.ports), timeoutMs);
    if (probe.tcpSocket !== undefined) {
      return await checkTcp(probe.tcpSocket.host || target.podIp, portNumber(probe.tcpSocket.port, target.ports), timeoutMs);
    }
    if (probe.grpc !== undefined) return await checkGrpc(target.podIp, probe.grpc.port, probe.grpc.service ?? '', timeoutMs);
    return { healthy: true, output: '' };
  } catch (error) {
    const isVoid = error instanceof RuntimeError || error instanceof PortError;
    return { healthy: false, output: errorMessage(error), isVoid };
  }
}

async function checkExec(command: readonly string[], target: ProbeTarget, timeoutMs: number): Promise<Verdict> {
  const { stdout, stderr, exitCode } = await target.runtime.execSync(target.containerId, command, timeoutMs);
  if (exitCode === undefined) {
    const words = `"${command.join(' ')}" timed out after ${Math.ceil(timeoutMs / 1_000)}s`;
    return { healthy: false, output: `command timed out: ${words}` };
  }
  return { healthy: exitCode === 0, output: stdout + stderr };
}
