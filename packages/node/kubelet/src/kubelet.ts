import { join } from 'node:path';
import { type Node, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { sleepUnlessAborted } from '@flotilla/base';
import { type Informer, InformerFactory } from '@flotilla/client';
import { EventRecorder } from '@flotilla/controller-kit';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { readProbeResults } from '@flotilla/system';
import { ApiWait } from './api-wait.js';
import { BackupHolds } from './backup/backup-holds.js';
import type { KubeletConfig } from './config.js';
import type { DeviceManager } from './devices/device-manager.js';
import { pressureRejection } from './eviction/admit.js';
import type { EvictionManager } from './eviction/eviction-manager.js';
import { createEvictionManager } from './eviction/make-eviction.js';
import type { LoadedImages } from './images/loaded-images.js';
import { openLoadedImages } from './images/open-loaded-images.js';
import type { KubeletDeps } from './kubelet-deps.js';
import { lastStatusTimeoutMs, statusRetry, volumeMeasuring } from './limits.js';
import type { ArchivedLogs } from './logs/ended-logs.js';
import { registerCertificateTtls } from './metrics/certificate-ttls.js';
import { measuredRuntime } from './metrics/measured-runtime.js';
import { podStartCounter } from './metrics/pod-starts.js';
import { podTimes } from './metrics/pod-times.js';
import { ProbeResults } from './metrics/probe-results.js';
import { registerMetrics, registerProblemGauge } from './metrics/register-metrics.js';
import { terminationCounter } from './metrics/terminations.js';
import { NodeAgent } from './node/node-agent.js';
import { nodeEvents } from './node/node-events.js';
import { NodeImages } from './node/node-images.js';
import { nodeProperties } from './node/node-info.js';
import type { Readiness } from './node/node-object.js';
import { allowNetworkProbes, watchProbeResults } from './node/node-probes.js';
import { PodCidr, usablePodCidrs } from './node/pod-cidr.js';
import { RuntimeMonitor } from './node/runtime-monitor.js';
import { type NodeHost, realHost } from './node-host.js';
import { podUid } from './pod-model/pod-state.js';
import { uncachedRead } from './pod-model/recall.js';
import { PodSources } from './pod-sources.js';
import { podEvents } from './pods/api-events.js';
import { deletePod } from './pods/delete-pod.js';
import { createPodStarter } from './pods/make-pod-starter.js';
import type { Termination } from './pods/pod-worker.js';
import { PodWorkers } from './pods/pod-workers.js';
import { type StartInputs, savedStartInputs } from './pods/start-inputs.js';
import { sysctlRejection } from './pods/sysctls.js';
import { reportProgress } from './pods/termination-progress.js';
import { ProbeManager } from './probes/probe-manager.js';
import { serve } from './serve.js';
import { hasShutdownGrace, planShutdown } from './shutdown/plan-shutdown.js';
import { shutDownPods, shutdownRejection } from './shutdown/shutdown.js';
import { StatusWriter } from './status/status-writer.js';
import { PodTraces } from './tracing/pod-traces.js';
import { tracedRuntime } from './tracing/traced-runtime.js';
import { ClaimedVolumes } from './volumes/claims.js';
import type { Csi } from './volumes/csi/open-csi.js';
import { VolumeOperations } from './volumes/operation-metrics.js';
import { VolumeUsage } from './volumes/volume-usage.js';

/** The kubelet's composition root: creates, connects and runs its components. */
export class Kubelet {
  readonly #config: KubeletConfig;
  readonly #deps: KubeletDeps;
  readonly #host: NodeHost;
  readonly #runtime: ContainerRuntime;
  readonly #factory: InformerFactory;
  readonly #nodes: Informer<Node>;
  readonly #agent: NodeAgent;
  readonly #statuses: StatusWriter;
  readonly #probes: ProbeManager;
  readonly #workers: PodWorkers;
  readonly #monitor: RuntimeMonitor;
  readonly #sources: PodSources;
  readonly #eviction: EvictionManager;
  readonly #csi: Csi;
  readonly #devices: DeviceManager;
  readonly #range: PodCidr;
  readonly #endedLogs: ArchivedLogs;
  readonly #claims: ClaimedVolumes;
  readonly #volumeUsage: VolumeUsage;
  readonly #probeResults = new ProbeResults();
  readonly #traces: PodTraces | undefined;
  readonly #backupHolds = new BackupHolds();
  readonly #inputs: StartInputs;
  readonly #apiWait: ApiWait;
  readonly #loadedImages: LoadedImages | undefined;
  #shutdown: Promise<void> | undefined;
  #evicting: Promise<void> | undefined;

  constructor(config: KubeletConfig, deps: KubeletDeps) {
    const { client, clock, random, log, tracer } = deps;
    this.#config = config;
    this.#deps = deps;
    this.#host = deps.host ?? realHost;
    this.#apiWait = new ApiWait(clock);
    const measured = measuredRuntime(deps.runtime, deps.metrics, clock);
    this.#runtime = tracer === undefined ? measured : tracedRuntime(measured, tracer);
    this.#traces = tracer && new PodTraces(tracer);
    this.#factory = new InformerFactory(client);
    this.#nodes = this.#factory.informer(resourceTypes.nodes, { fieldSelector: `metadata.name=${config.nodeName}` });
    this.#monitor = new RuntimeMonitor({
      runtime: this.#runtime,
      clock,
      log,
      onChange: () => {
        void this.#agent.report();
        for (const pod of this.#workers.list()) this.#workers.wake(podUid(pod)); // some may wait for the pod network
      },
    });
    this.#range = new PodCidr({
      rootDir: config.rootDir,
      monitor: this.#monitor,
      isLocal: config.hostRoutes && this.#runtime.name === 'process',
      isKept: config.settings.staticPodPath !== '',
    });
    this.#endedLogs = this.#host.openEndedLogs({ dir: join(config.rootDir, 'ended-logs'), ...config.endedLogs, clock, log });
    this.#agent = this.#makeAgent();
    const recorder = new EventRecorder({
      events: client.resource(resourceTypes.events),
      component: 'kubelet',
      host: config.nodeName,
      clock,
      random,
      log,
    });
    this.#devices = this.#host.openDevices({
      config,
      client,
      runtime: this.#runtime,
      clock,
      log,
      metrics: deps.metrics,
      workers: () => this.#workers,
      onChange: () => void this.#agent.report(),
    });
    this.#csi = this.#openCsi(recorder);
    this.#inputs =
      client.checkpoints === undefined
        ? { whileResumed: uncachedRead, duringOutage: uncachedRead }
        : savedStartInputs(config.rootDir, () => this.#sources.isRestored, log);
    this.#claims = new ClaimedVolumes({
      recall: this.#inputs.whileResumed,
      claims: client.resource(resourceTypes.persistentVolumeClaims),
      volumes: client.resource(resourceTypes.persistentVolumes),
      rootDir: config.rootDir,
      node: () => this.#node,
    });
    this.#volumeUsage = new VolumeUsage({
      rootDir: config.rootDir,
      claims: this.#claims,
      clock,
      log,
      getClaim: (namespace, name) =>
        client
          .resource(resourceTypes.persistentVolumeClaims)
          .get(name, { namespace, signal: AbortSignal.timeout(volumeMeasuring.claimTimeoutMs) }),
      warn: (claim, reason, message) => recorder.warning(claim, reason, message),
    });
    const countTerminations = terminationCounter(deps.metrics);
    this.#statuses = new StatusWriter({
      pods: client.resource(resourceTypes.pods),
      clock,
      random,
      log,
      limits: statusRetry,
      apiUid: (pod) => this.#sources.staticPods.apiUid(pod),
      onSet: (pod, before, wanted) => {
        countTerminations(before, wanted);
        this.#traces?.statusChanged(pod, before, wanted);
      },
    });
    const events = podEvents(recorder);
    this.#recordNodeEvents(recorder);
    this.#probes = new ProbeManager({
      runtime: this.#runtime,
      clock,
      random,
      events,
      results: this.#probeResults,
      isPaused: (pod) => this.#backupHolds.isPaused(pod),
      kubeletStartMs: clock.wallMs(),
      onChange: (uid) => this.#workers.wake(uid),
    });
    this.#eviction = createEvictionManager({
      metrics: deps.metrics,
      config,
      readMachine: this.#host.readMachine,
      runtime: this.#runtime,
      clock,
      log,
      recorder,
      events,
      endedLogs: this.#endedLogs,
      volumeUsage: this.#volumeUsage,
      workers: () => this.#workers,
      node: () => this.#node,
      onChange: () => void this.#agent.report(),
    });
    this.#loadedImages = this.#openLoadedImages(recorder);
    this.#workers = this.#makeWorkers(events);
    this.#sources = new PodSources({
      ...deps,
      config,
      runtime: this.#runtime,
      factory: this.#factory,
      nodes: this.#nodes,
      monitor: this.#monitor,
      range: this.#range,
      workers: this.#workers,
      node: () => this.#node,
      seeNode: (node) => this.#seeNode(node),
    });
    registerCertificateTtls(deps.metrics, config, clock, log);
    registerMetrics(deps.metrics, { nodeName: config.nodeName, runtime: this.#runtime, pods: () => this.#workers.list() });
    registerProblemGauge(deps.metrics, () => this.#node);
  }

  /**
   * Runs until the signal aborts. Pods keep running: stopping a kubelet stops no container.
   * @throws ConfigError
   */
  async run(): Promise<void> {
    const { signal, hostShutdown, log } = this.#deps;
    const stopListening = this.#runtime.onChange((uid) => this.#workers.wake(uid));
    const server = await serve(this.#config, {
      ...this.#deps,
      runtime: this.#runtime,
      sources: this.#sources,
      workers: this.#workers,
      statuses: this.#statuses,
      probeResults: this.#probeResults,
      endedLogs: this.#endedLogs,
      backupHolds: this.#backupHolds,
      loadedImages: this.#loadedImages,
      claims: this.#claims,
      volumeUsage: this.#volumeUsage,
      csi: this.#csi,
      readiness: () => this.#readiness,
    });
    try {
      const informers = this.#factory.run(signal);
      this.#monitor.start(signal);
      const { probeResultsDir } = this.#config;
      if (probeResultsDir !== undefined) watchProbeResults(probeResultsDir, () => void this.#agent.report(), log, signal);
      hostShutdown.addEventListener('abort', () => void this.#shutDown(), { once: true });
      await Promise.all([this.#csi.volumes.recover(), this.#devices.start()]);
      void this.#eviction.tryCheck(); // detect resource pressure before admitting pods
      await this.#sources.followManifests();
      this.#resumePods().catch((err: unknown) => signal.aborted || log.error({ err }, 'failed to resume pods without the API'));
      await this.#agent.start(signal, (node) => this.#seeNode(node));
      if (this.#nodes.isRestored) await this.#nodes.listed(signal);
      void this.#csi.start();
      void this.#loadedImages?.run(signal);
      await Promise.all([informers, this.#followPodCidr(), this.#managePods()]);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      stopListening();
      this.#probes.close();
      this.#workers.close();
      this.#statuses.close();
      this.#csi.close();
      this.#endedLogs.close();
      await Promise.all([server.close(), this.#devices.close(), this.#runtime.close()]);
    }
  }

  /**
   * Terminates all pods gracefully without deleting them from the API. The next kubelet handles
   * them as it would after a reboot. Works without an API server.
   * If the machine is shutting down, a configured graceful node shutdown comes first.
   */
  async terminatePods(): Promise<void> {
    const { clock, log, signal } = this.#deps;
    this.#backupHolds.abort();
    if (hasShutdownGrace(this.#config.settings) && this.#host.isShuttingDown()) await this.#shutDown();
    const pods = await this.#workers.halt();
    log.info({ pods: pods.length }, 'terminating all pods');
    await reportProgress(this.#config.rootDir, pods, log);
    const reported = Promise.allSettled(pods.map(({ pod }) => this.#statuses.flush(podUid(pod))));
    await Promise.race([reported, sleepUnlessAborted(clock, lastStatusTimeoutMs, signal)]);
  }

  /** Graceful node shutdown: terminates pods by priority if a grace period is configured, and admits no new ones. */
  #shutDown(): Promise<void> {
    this.#shutdown ??= Promise.resolve().then(() => this.#runShutdown()); // It reports a status that depends on this field.
    return this.#shutdown;
  }

  async #runShutdown(): Promise<void> {
    const { clock, log, signal } = this.#deps;
    this.#backupHolds.abort();
    const groups = planShutdown(this.#config.settings, this.#workers.active());
    log.warn({ groups: groups.length }, 'the node is shutting down');
    await Promise.race([this.#agent.report(), sleepUnlessAborted(clock, lastStatusTimeoutMs, signal)]);
    const terminate = (pod: Pod, termination: Termination) => this.#workers.terminate(pod, termination);
    const stopped = shutDownPods(groups, { clock, log, terminate });
    const graceSeconds = groups.reduce((sum, group) => sum + group.graceSeconds, 0);
    const pods = groups.flatMap((group) => group.pods.map((pod) => ({ pod, stopped, graceSeconds })));
    await reportProgress(this.#config.rootDir, pods, log);
    log.info({}, 'graceful node shutdown is complete');
  }

  /** The readiness reported in the Node's status and at `/readyz`. */
  get #isShuttingDown(): boolean {
    return this.#deps.hostShutdown.aborted || this.#shutdown !== undefined;
  }

  get #readiness(): Readiness {
    return this.#isShuttingDown ? { ready: false, message: 'node is shutting down' } : this.#monitor.readiness;
  }

  /** Runs and evicts pods. It does not wait for the pod network, which a host-network pod may have to install. */
  async #managePods(): Promise<void> {
    const { signal } = this.#deps;
    await this.#monitor.untilRuntimeReady(signal);
    await this.#agent.report();
    await this.#sources.followApi();
    await this.#runEviction();
  }

  async #resumePods(): Promise<void> {
    if (await this.#sources.resume()) await this.#runEviction();
  }

  #runEviction(): Promise<void> {
    this.#evicting ??= this.#eviction.run(this.#deps.signal);
    return this.#evicting;
  }

  #recordNodeEvents(recorder: EventRecorder): void {
    this.#runtime.onCollectionWarning?.((reason, message) => this.#node && recorder.warning(this.#node, reason, message));
    this.#nodes.addHandler({
      updated: (before, node) => {
        if (node.metadata.name !== this.#config.nodeName) return;
        for (const { type, reason, message } of nodeEvents(before, node))
          recorder[type === 'Normal' ? 'normal' : 'warning'](node, reason, message);
      },
    });
  }

  get #node(): Persisted<Node> | undefined {
    return this.#nodes.list().find(({ metadata }) => metadata.name === this.#config.nodeName);
  }

  /**
   * Starts passing the Node's pod CIDR to the runtime whenever it changes, and resolves once the pod
   * network is ready.
   */
  #followPodCidr(): Promise<void> {
    const { signal } = this.#deps;
    return new Promise((resolve, reject) => {
      const onNode = (node: Node) => void this.#seeNode(node).catch(reject);
      this.#nodes.addHandler({ added: onNode, updated: (_before, node) => onNode(node) });
      this.#monitor.untilReady(signal).then(resolve, reject);
    });
  }

  async #seeNode({ metadata, spec }: Node): Promise<void> {
    if (metadata.name !== this.#config.nodeName) return;
    await this.#range.use(usablePodCidrs(spec, this.#runtime.name));
    const { probeResultsDir, nodeIp, podMtuOverhead: overheadBytes } = this.#config;
    if (probeResultsDir !== undefined)
      void allowNetworkProbes(probeResultsDir, this.#runtime, { nodeIp, overheadBytes }, this.#deps.log);
  }

  #makeAgent(): NodeAgent {
    const { client, clock, random, log } = this.#deps;
    const { probeResultsDir } = this.#config;
    const images = new NodeImages(this.#runtime, this.#config.settings.nodeStatusMaxImages, clock);
    return new NodeAgent({
      facts: nodeProperties(this.#config, this.#runtime, this.#host.readMachineInfo()),
      rootDir: this.#config.rootDir,
      readMachine: this.#host.readMachine,
      statusIntervalMs: this.#config.nodeStatusUpdateMs,
      statusReportMs: this.#config.settings.nodeStatusReportFrequency,
      leaseDurationSeconds: this.#config.settings.nodeLeaseDurationSeconds,
      nodes: client.resource(resourceTypes.nodes),
      leases: client.resource(resourceTypes.leases),
      informer: this.#nodes,
      clock,
      random,
      log,
      readiness: () => this.#readiness,
      pressures: () => this.#eviction.conditions,
      probeResults: () => (probeResultsDir === undefined ? [] : readProbeResults(probeResultsDir, clock.wallMs())),
      images: () => images.list(),
      capabilities: () => this.#monitor.capabilities,
      volumesInUse: () => this.#csi.volumesInUse(),
      withDevices: (status) => this.#devices.withCapacity(status),
    });
  }

  #openLoadedImages(recorder: EventRecorder): LoadedImages | undefined {
    return openLoadedImages(this.#config.imageDir, this.#deps, {
      onLoaded: () => {
        for (const pod of this.#workers.list()) this.#workers.wake(podUid(pod));
      },
      onCollected: (name) => {
        const message = `The loaded image "${name}", which no workload names, was deleted from this node.`;
        if (this.#node !== undefined) recorder.warning(this.#node, 'LoadedImageDeleted', message);
      },
    });
  }

  #openCsi(recorder: EventRecorder): Csi {
    const { client, clock, log } = this.#deps;
    const { nodeName, rootDir } = this.#config;
    return this.#host.openCsi({
      client,
      apiWait: this.#apiWait,
      nodeName,
      rootDir,
      clock,
      log,
      canOwn: this.#runtime.ownRoot,
      devicePlugins: this.#devices,
      hasSeLinux: async () => (await this.#runtime.features?.(''))?.seLinux === true,
      recorder,
      report: () => this.#agent.report(),
      recordNodeEvent: (type, reason, message) => this.#node && recorder[type](this.#node, reason, message),
      rejectPod: (pod) => {
        const message = 'Node has reached its volume attachment limit, rejecting pod';
        void this.#workers.terminate(pod, { reason: 'VolumeAttachmentLimitExceeded', message, graceSeconds: 1 });
      },
    });
  }

  #makeWorkers(events: ReturnType<typeof podEvents>): PodWorkers {
    const { client, clock, random, log, signal } = this.#deps;
    const { nodeIp: hostIp, settings } = this.#config;
    const runtime = this.#runtime;
    const { volumes, backoff, starter, configWatches } = createPodStarter({
      config: this.#config,
      client,
      apiWait: this.#apiWait,
      runtime,
      clock,
      log,
      events,
      host: this.#host,
      credentials: this.#deps.credentials,
      loadedImages: this.#loadedImages,
      claims: this.#claims,
      csi: this.#csi.volumes,
      devices: this.#devices,
      volumeOperations: new VolumeOperations(this.#deps.metrics),
      inputs: this.#inputs,
      countStart: podStartCounter(this.#deps.metrics),
      signal,
      networkProblem: () => this.#monitor.networkProblem,
      untilStartable: (pod) => this.#backupHolds.untilStartable(pod),
      services: () => this.#sources.services.list(),
      nodeAllocatable: () => this.#agent.allocatable,
    });
    return new PodWorkers({
      runtime,
      clock,
      random,
      log,
      events,
      probes: this.#probes,
      statuses: this.#statuses,
      volumes,
      endedLogs: this.#endedLogs,
      withTerminationMessages: this.#host.withTerminationMessages,
      devices: this.#devices,
      starter,
      configWatches,
      backoff,
      hostIp,
      hostIps: this.#config.nodeIps,
      resourceClaims: this.#devices.claims,
      cgroups: settings,
      times: podTimes(this.#deps.metrics),
      traces: this.#traces,
      resyncMs: settings.syncFrequency,
      node: () => this.#node,
      fetchNode: () => client.resource(resourceTypes.nodes).get(this.#config.nodeName),
      ruleRefusal: (pod) =>
        (this.#isShuttingDown ? shutdownRejection : undefined) ??
        pressureRejection(pod, this.#eviction.conditions) ??
        sysctlRejection(pod, settings.allowedUnsafeSysctls),
      expects: (uid) => this.#sources.staticPods.has(uid),
      finished: (uid) => this.#sources.staticPods.finished(uid),
      shutdown: signal,
      deletePod: (pod) => deletePod(client, pod),
    });
  }
}
