import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { defined, type Logger, sleep } from '@flotilla/base';
import {
  addonHosts,
  allHosts,
  type Cluster,
  certificateNames,
  composeCommand,
  controlsOtherHosts,
  type Host,
  hostProcesses,
  loadbalancerHost,
  type StateDir,
} from '@flotilla/cluster';
import { systemClock } from '@flotilla/process';
import type { ControlApiOptions } from '../control/control-api.ts';
import { lastProblem } from '../control/last-log-line.ts';
import { Peers } from '../control/peers.ts';
import { apiProbeIntervalMs, hostProbeIntervalsMs, stageTimeoutMs } from '../limits.ts';
import { Prober } from '../prober.ts';
import type { NetworkFaults } from '../processes/fault-injection.ts';
import type { Supervisor } from '../supervisor.ts';
import { containerNetwork } from './container-network.ts';
import { HealthReporter } from './health-reporter.ts';
import { prepareNode } from './prepare-node.ts';
import { remoteControlPort, serveRemoteControl, supervisorTls } from './remote-control.ts';

/** Exists while every process is healthy. Docker's health check tests it, which is far cheaper than starting Node.js. */
const healthFile = '/run/flotilla-health/healthy';

export interface ComposeHostOptions {
  readonly state: StateDir;
  readonly cluster: Cluster;
  readonly name: string;
  readonly log: Logger;
  /** Prints a line of progress. */
  readonly print: (line: string) => void;
}

/**
 * The supervisor's tasks that are specific to a Docker Compose container: node preparation, health reporting,
 * network faults and the remote control API.
 */
export class ComposeHost {
  readonly network: NetworkFaults;
  /** The client for the other hosts' supervisors; undefined on worker nodes, which may control only themselves. */
  readonly peers: Peers | undefined;
  readonly #options: ComposeHostOptions;
  readonly #host: Host;

  constructor(options: ComposeHostOptions) {
    const { state, cluster, name, log } = options;
    this.#options = options;
    this.#host = defined(
      allHosts(cluster).find((host) => host.name === name),
      'the host is in the cluster',
    );
    this.network = containerNetwork(this.#host);
    const others = allHosts(cluster)
      .filter((host) => host.name !== name)
      .map((host) => ({
        ...host,
        port: remoteControlPort,
        startCommand: `${composeCommand(cluster)} start ${host.name}`,
        specs: hostProcesses(cluster, host.name, state),
      }));
    this.peers = controlsOtherHosts(cluster, name)
      ? new Peers(others, supervisorTls(state.pki, certificateNames.supervisorClient, log), systemClock)
      : undefined;
  }

  /**
   * Creates the health file's directory and, on a node, prepares the container to run pods. Must run before
   * any process starts.
   */
  prepare(): void {
    const { state, cluster, print } = this.#options;
    mkdirSync(dirname(healthFile), { recursive: true });

    const others = addonHosts(cluster, 'dns').filter((host) => host !== this.#host && host.spare !== true);
    const nameServers = [this.#host, ...others.slice(0, 1)].map(({ address }) => address);
    const gateway = this.#host.address.replace(/\d+$/, '1');
    if (cluster.nodes.includes(this.#host)) prepareNode({ state, nameServers, gateway, warn: print });
  }

  /**
   * Serves the control API to other hosts, and reports this host's health, until `signal` aborts.
   * Resolves when the host's processes should start.
   */
  async start(api: ControlApiOptions, signal: AbortSignal): Promise<void> {
    const { state, name, log } = this.#options;
    const tls = supervisorTls(state.pki, certificateNames.supervisor(name), log);
    const server = await serveRemoteControl({ host: this.#host.address, port: remoteControlPort }, tls, api);
    signal.addEventListener('abort', () => server.close());

    this.#reportHealth(api.supervisor, signal).catch((err: unknown) => {
      rmSync(healthFile, { force: true });
      if (!signal.aborted) log.error({ err }, "failed to report the host's health; restart its container");
    });
    if (this.#options.cluster.nodes.includes(this.#host)) await this.#awaitApi(signal);
  }

  /**
   * All hosts start together, and a daemon that starts before the API backs off for seconds. The wait is bounded, because
   * a node must also start during an outage.
   */
  async #awaitApi(signal: AbortSignal): Promise<void> {
    const { state, cluster, log } = this.#options;
    const loadbalancer = defined(hostProcesses(cluster, loadbalancerHost, state)[0], 'the load balancer has a process');
    const prober = new Prober(state.pki, log);
    const deadlineMs = systemClock.monotonicMs() + stageTimeoutMs;
    while (!signal.aborted && systemClock.monotonicMs() < deadlineMs) {
      if (await prober.healthy(loadbalancer)) break;
      await sleep(systemClock, apiProbeIntervalMs);
    }
    prober.close();
  }

  async #reportHealth(supervisor: Supervisor, signal: AbortSignal): Promise<never> {
    const { state, print } = this.#options;
    const reporter = new HealthReporter((name) => lastProblem(state, name));
    for (;;) {
      await sleep(systemClock, hostProbeIntervalsMs[reporter.hasStarted ? 'running' : 'starting'], signal);
      // Probes take CPU time from processes that are starting, and the supervisor already waits for each stage.
      if (!supervisor.hasStarted && process.uptime() * 1_000 < stageTimeoutMs) continue;

      const processes = await supervisor.health();
      signal.throwIfAborted();
      for (const line of reporter.update(processes, process.uptime() * 1_000)) print(line);
      if (processes.every(({ healthy }) => healthy)) writeFileSync(healthFile, '');
      else rmSync(healthFile, { force: true });
    }
  }
}
