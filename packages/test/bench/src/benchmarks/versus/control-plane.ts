import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { kinds } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import { ControlLoops } from '../../servers/control-loops.js';
import { requiredProgram, type Subject } from '../../servers/programs.js';
import { ServerUnderTest } from '../../servers/server-under-test.js';
import { writeKubeconfig } from '../../servers/write-kubeconfig.js';
import { hollowDeployment } from '../cluster/bench-cluster.js';
import { HollowProcess } from '../cluster/hollow-process.js';
import { processUsage, pssBytes, totalCpuMs } from '../measuring/process-usage.js';
import type { Figures } from '../measuring/rounds.js';
import { mebibyte } from '../measuring/units.js';

const replicas = 2_000;
const nodes = 25;
const pollMs = 100;
/** Time for startup work to finish and its garbage to be collected. */
const settleMs = 45_000;
const idleMs = 20_000;

export interface ControlPlane {
  readonly loops: ControlLoops;
  readonly server: ServerUnderTest;
  /** The PID of each control plane component, by name. */
  readonly pids: ReadonlyMap<string, number>;
}

/**
 * Measures the time from creating a Deployment until all its replicas are ready. Flotilla's and Kubernetes'
 * control planes both use Flotilla's hollow nodes.
 */
export function measureDeployment(subject: Subject): Promise<Figures> {
  return withControlPlane(subject, async ({ server, pids }) => {
    const client = server.client();
    const hollow = new HollowProcess({ ca: server.caFiles, server: server.url, count: nodes });
    try {
      await eventually('all nodes are schedulable', async () => {
        const { items } = await client.resource(kinds.nodes).list();
        if (items.filter(({ spec }) => (spec?.taints ?? []).length === 0).length < nodes)
          throw new Error('some nodes are missing or tainted');
      });
      const all = new Map([...pids, ['hollow nodes', hollow.pid]]);
      const before = cpuMs(all);
      const startMs = performance.now();
      const deployments = client.resource(kinds.deployments);
      await deployments.create(hollowDeployment('web', replicas));
      while ((await deployments.get('web', { namespace: 'default' })).status?.readyReplicas !== replicas) {
        if (hollow.hasEnded || performance.now() - startMs > 600_000) throw new Error('the pods did not become ready');
        await sleep(pollMs);
      }
      const seconds = (performance.now() - startMs) / 1_000;
      const used = [...cpuMs(all)].map(([name, ms]) => [`${name}, CPU s`, (ms - before.get(name)!) / 1_000]);
      return { [`${replicas} replicas ready, s`]: seconds, ...Object.fromEntries(used) };
    } finally {
      await hollow.stop();
    }
  });
}

/** Measures the resource usage of an idle control plane, without nodes or clients. */
export function measureIdle(subject: Subject): Promise<Figures> {
  return withControlPlane(subject, async ({ pids }) => {
    await sleep(settleMs);
    const beforeMs = totalCpuMs(pids.values());
    await sleep(idleMs);
    const sizes = new Map([...pids].map(([name, pid]) => [`PSS of the ${name}, MiB`, pssBytes(pid) / mebibyte]));
    const percent = ((totalCpuMs(pids.values()) - beforeMs) * 100) / idleMs;
    return {
      'CPU, % of a core': percent,
      'PSS, MiB': [...sizes.values()].reduce((sum, size) => sum + size, 0),
      ...Object.fromEntries(sizes),
    };
  });
}

export function cpuMs(pids: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  return new Map([...pids].map(([name, pid]) => [name, processUsage(pid).cpuMs]));
}

/**
 * Runs `measure` against a control plane with one process per component, with leader election and without
 * client rate limits.
 */
export async function withControlPlane(
  subject: Subject,
  measure: (controlPlane: ControlPlane) => Promise<Figures>,
): Promise<Figures> {
  const programs =
    subject === 'stock'
      ? { controllerManager: requiredProgram('kube-controller-manager'), scheduler: requiredProgram('kube-scheduler') }
      : {};
  const server = await ServerUnderTest.start({ subject, storeMembers: 1, storeTls: true });
  const { directory, serviceAccountKey, authority } = server;
  const kubeconfig = join(directory, 'kubeconfig');
  writeKubeconfig(kubeconfig, server.target);
  const loops = new ControlLoops(programs, { kubeconfig, folder: directory, serviceAccountKey, authority }, 'production');
  try {
    const accounts = server.client().resource(kinds.serviceAccounts);
    await eventually('the controllers run', () => accounts.get('default', { namespace: 'default' }));
    const names = ['API server', 'store', 'controller manager', 'scheduler'];
    const pids = new Map([...server.pids, ...loops.pids].map((pid, index) => [names[index]!, pid]));
    return await measure({ server, loops, pids });
  } finally {
    await loops.stop();
    await server.wipe();
  }
}
