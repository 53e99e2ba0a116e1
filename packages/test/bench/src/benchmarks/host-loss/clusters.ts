import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestMachines } from '@flotilla/e2e/harness/machines.js';
import { startLocalCluster } from '../../servers/local-cluster.js';
import { managed } from '../../support/cleanup.js';

export const faults = ['stop', 'cut', 'pause'] as const;
export type Fault = (typeof faults)[number];

/** A line of `flotilla status -o json`. */
export interface HostProcess {
  readonly name: string;
  readonly component: string;
  readonly host: string;
  readonly role: string;
  readonly healthy: boolean;
  readonly address: string;
}

export const hostsOf = {
  local: ['control-plane-1', 'control-plane-2', 'control-plane-3', 'node-1', 'node-2', 'node-3', 'loadbalancer'],
  machines: ['cp1', 'cp2', 'cp3', 'n1', 'n2'],
} as const;

/**
 * Whether a fault can be injected into a host. The local cluster's load balancer cannot be partitioned,
 * because it has no network namespace of its own.
 */
export function isPossible(fault: Fault, host: string): boolean {
  return fault !== 'cut' || host !== 'loadbalancer';
}

/** A cluster into which the benchmark can inject host failures. */
export interface LosableCluster {
  readonly kubeconfig: string;
  /** The nodes that run application pods. */
  readonly nodes: readonly string[];
  processes(): Promise<readonly HostProcess[]>;
  /**
   * Injects a fault into a host.
   * @param processes the names of the host's processes
   * @returns a function that reverts the fault
   */
  inject(fault: Fault, host: string, processes: readonly string[]): Promise<() => Promise<unknown>>;
}

/** Starts the default cluster of `flotilla up`. In it, the `stop` fault shuts a host's processes down gracefully. */
export async function startLocal(): Promise<LosableCluster> {
  const cluster = await startLocalCluster({ hosts: 'namespaces', bare: true });
  const flotilla = async (command: string, ...args: readonly string[]) => {
    const { code, stderr } = await cluster.flotilla(command, ...args);
    if (code !== 0) throw new Error(`flotilla ${command} exited with ${code}: ${stderr}`);
  };
  return {
    kubeconfig: cluster.kubeconfig,
    nodes: hostsOf.local.filter((host) => host.startsWith('node-')),
    processes: async () => parseStatus((await cluster.flotilla('status', '-o', 'json')).stdout),
    async inject(fault, host, processes) {
      if (fault === 'stop') await Promise.all(processes.map((name) => flotilla('stop', name)));
      else await flotilla(`lab ${fault}`, ...(fault === 'cut' ? [host] : processes));
      return () => flotilla('lab undo');
    },
  };
}

/** Starts three control plane machines and two nodes. On them, the `stop` fault simulates a power cut. */
export async function startMachines(directory: string, hasVirtualIp: boolean): Promise<LosableCluster> {
  const machines = await managed(TestMachines.start(...hostsOf.machines), (started) => started.end());
  const shell = async (host: string, script: string) => (await machines.output(host, 'sh', '-c', script)).trim();
  const kubeconfig = join(directory, 'kubeconfig');
  const nodes = ['n1', 'n2'];
  await machines.connectThisNetwork();
  const printed = await shell('cp1', `flotilla init${hasVirtualIp ? ' --virtual-ip=10.77.0.100' : ''}`);
  const [joinControlPlane = '', joinNode = ''] = printed.split('\n').filter((line) => line.startsWith('  flotilla join '));
  for (const host of ['cp2', 'cp3']) await shell(host, joinControlPlane);
  await Promise.all(nodes.map((host) => shell(host, joinNode)));
  writeFileSync(kubeconfig, await shell('cp1', 'cat /var/lib/flotilla/kubeconfig'));
  const statusOf = async (host: string) => parseStatus((await machines.run(host, ['flotilla', 'status', '-o', 'json'])).stdout);
  return {
    kubeconfig,
    nodes,
    processes: async () => (await Promise.all(hostsOf.machines.map(statusOf))).flat(),
    async inject(fault, host, processes) {
      switch (fault) {
        case 'stop':
          await machines.powerOff(host);
          return () => machines.reboot(host).then(() => shell(host, 'flotilla start'));
        case 'cut':
          await machines.split(host);
          return () => machines.split();
        case 'pause':
          await shell(host, `flotilla lab pause ${processes.join(' ')}`);
          return () => shell(host, 'flotilla lab undo');
      }
    },
  };
}

function parseStatus(json: string): readonly HostProcess[] {
  return (JSON.parse(json) as { readonly processes: readonly HostProcess[] }).processes;
}
