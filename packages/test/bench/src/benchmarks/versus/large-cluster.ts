import { setTimeout as sleep } from 'node:timers/promises';
import { kinds, type Node } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type ApiClient, InformerFactory } from '@flotilla/client';
import type { Subject } from '../../servers/programs.js';
import { hollowDeployment } from '../cluster/bench-cluster.js';
import { HollowProcess } from '../cluster/hollow-process.js';
import type { Figures } from '../measuring/rounds.js';
import { type ControlPlane, cpuMs, withControlPlane } from './control-plane.js';
import { meetsSlos, steadyChurn } from './steady-churn.js';

const podsPerNode = 30;
const podsPerDeployment = 1_500;
const stepTimeoutMs = 300_000;
const pollMs = 1_000;
/** Time for the events and status updates of the last pods to be written. */
const settleMs = 10_000;

/**
 * Grows a cluster to each of `sizes` nodes, with 30 pods per node, and measures latencies under steady pod churn. The cluster
 * stops growing when a component exits, as it does on losing its leader Lease, or when nodes or pods do not become ready.
 */
export function measureLargeCluster(subject: Subject, sizes: readonly number[]): Promise<Figures> {
  return withControlPlane(subject, async (controlPlane) => {
    const cluster = new GrowingCluster(controlPlane);
    const figures: Record<string, number> = {};
    let largest = 0;
    try {
      for (const size of [...new Set(sizes)].sort((a, b) => a - b)) {
        const growingMs = performance.now();
        await cluster.growTo(size);
        figures[`${size} nodes: growth from the previous size, s`] = (performance.now() - growingMs) / 1_000;
        await sleep(settleMs);
        const before = cpuMs(cluster.pids);
        const startMs = performance.now();
        const result = await steadyChurn(cluster.client, `churn-${size}`);
        cluster.checkProcesses();
        figures[`${size} nodes: p99 of writes, ms`] = result.writeMs;
        figures[`${size} nodes: p99 of GET, ms`] = result.getMs;
        figures[`${size} nodes: p99 of pod start, ms`] = result.podStartMs;
        figures[`${size} nodes: nodes that have lost their Lease`] = cluster.lostNodes.size;
        for (const [name, ms] of cpuMs(cluster.pids))
          figures[`${size} nodes: ${name}, % of a core`] = ((ms - before.get(name)!) * 100) / (performance.now() - startMs);
        console.error(`${subject}, ${size} nodes: ${JSON.stringify(result)}`);
        if (meetsSlos(result)) largest = size;
      }
    } catch (error) {
      console.error(`Warning: the ${subject} cluster stopped growing: ${errorMessage(error)}`);
    } finally {
      await cluster.stop();
    }
    return { 'largest size within the SLOs, nodes': largest, ...figures };
  });
}

class GrowingCluster {
  readonly client: ApiClient;
  /** The PID of each control plane component and hollow node process, by name. */
  readonly pids: Map<string, number>;
  /** The names of the nodes whose Ready condition has been Unknown, because their Lease was not renewed in time. */
  readonly lostNodes = new Set<string>();
  readonly #stopWatching = new AbortController();
  readonly #watching: Promise<void>;
  readonly #controlPlane: ControlPlane;
  readonly #hollow: HollowProcess[] = [];
  #nodes = 0;

  constructor(controlPlane: ControlPlane) {
    this.client = controlPlane.server.client();
    this.pids = new Map(controlPlane.pids);
    this.#controlPlane = controlPlane;
    const factory = new InformerFactory(this.client);
    factory.informer(kinds.nodes).addHandler({ updated: (_before, node) => this.#observe(node) });
    this.#watching = factory.run(this.#stopWatching.signal);
  }

  async growTo(size: number): Promise<void> {
    const { server } = this.#controlPlane;
    const first = this.#nodes;
    const hollow = new HollowProcess({ ca: server.caFiles, server: server.url, first, count: size - first });
    this.#hollow.push(hollow);
    this.pids.set(`hollow nodes ${first + 1} to ${size}`, hollow.pid);
    this.#nodes = size;
    await this.#until(`${size} nodes are schedulable`, async () => {
      const { items } = await this.client.resource(kinds.nodes).list();
      return items.filter(({ spec }) => (spec?.taints ?? []).length === 0).length === size;
    });
    const deployments = this.client.resource(kinds.deployments);
    for (let pods = first * podsPerNode; pods < size * podsPerNode; pods += podsPerDeployment) {
      const name = `web-${pods}`;
      const replicas = Math.min(podsPerDeployment, size * podsPerNode - pods);
      await deployments.create(hollowDeployment(name, replicas));
      await this.#until(`${pods + replicas} pods are ready`, async () => {
        const { status } = await deployments.get(name, { namespace: 'default' });
        return status?.readyReplicas === replicas;
      });
    }
  }

  /** @throws Error if the scheduler, the controller manager or a hollow node process has exited */
  checkProcesses(): void {
    this.#controlPlane.loops.check();
    if (this.#hollow.some(({ hasEnded }) => hasEnded)) throw new Error('a hollow node process exited');
  }

  async stop(): Promise<void> {
    this.#stopWatching.abort();
    await this.#watching;
    await Promise.all(this.#hollow.map((hollow) => hollow.stop()));
  }

  #observe({ metadata, status }: Node): void {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    if (ready?.status === 'Unknown') this.lostNodes.add(metadata.name ?? '');
  }

  async #until(description: string, holds: () => Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + stepTimeoutMs;
    while (!(await holds())) {
      this.checkProcesses();
      if (performance.now() > deadlineMs) throw new Error(`timed out waiting until ${description}`);
      await sleep(pollMs);
    }
  }
}
