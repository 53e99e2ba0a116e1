import { setFlagsFromString } from 'node:v8';
import {
  defineDaemon,
  durationFlag,
  integerFlag,
  listFlag,
  restClientMetrics,
  systemClock,
  warnIgnored,
} from '@flotilla/process';
import { type KubeletFlags, readConfig } from './config.js';
import { alwaysEnabledGates, checkGatesOfFile } from './configuration/feature-gates.js';
import { addFieldFlags } from './configuration/field-flags.js';
import { configKind } from './configuration/kubelet-configuration.js';
import { readConfigurationFile } from './configuration/read-file.js';
import { flagTable } from './flag-table.js';
import { tracerOf } from './tracing/tracer-of.js';

export const daemon = defineDaemon<KubeletFlags>({
  name: 'kubelet',
  description: 'Registers this host as a node and runs its pods',
  configKind,
  flagTable,
  featureGates: alwaysEnabledGates,
  options(command) {
    command
      .option('--kubeconfig <file>', 'how to reach the API servers, and as whom')
      .option('--master <url>', "the API server's URL; overrides the one in the kubeconfig")
      .option('--hostname-override <name>', "the node's name (default: the host's name)")
      .option('--node-ip <address>', "the node's address (default: the first that is not loopback)")
      .option(
        '--cloud-provider <name>',
        'external: a controller of the cloud says which addresses the node has, and when it may run pods',
      )
      .option('--provider-id <id>', 'how the cloud calls this machine')
      .option('--address <address>', "where to serve (default: the node's address)")
      .option('--tls-cert-file <file>', 'certificate to serve with')
      .option('--tls-private-key-file <file>', 'its key')
      .option('--root-dir <dir>', 'where pods, logs and records live', '/var/lib/flotilla/kubelet')
      .option(
        '--container-runtime-endpoint <endpoint>',
        'builtin:// runs images in containers of its own; process:// runs programs of this machine as plain processes; ' +
          'unix:///run/containerd/containerd.sock leaves it to containerd or CRI-O; auto takes containerd if it is there, else builtin://',
        'process://',
      )
      .option('--cgroup-root <path>', 'control group below which containerd and CRI-O run pods', '/')
      .option(
        '--pod-infra-container-image <image>',
        'stays when unused images are deleted; which one pods get is set in the configuration of containerd or CRI-O',
        'registry.k8s.io/pause:3.10.1',
      )
      .option('--image-dir <dir>', 'where images are kept (default: images/ in --root-dir); several kubelets may share it')
      .option('--image-proxy <url>', 'unix:///path of a proxy that reaches registries, for hosts without a way out')
      .option(
        '--registries <file>',
        'mirrors and certificates of registries: {"docker.io": {"mirrors": ["http://localhost:5000"]}}',
      )
      .option('--image-credential-provider-config <path>', 'CredentialProviderConfig file, or a directory of them')
      .option('--image-credential-provider-bin-dir <dir>', 'directory of the credential provider programs')
      .option('--resolv-conf <file>', 'what pods get that use the DNS of this host', '/etc/resolv.conf')
      .option('--pod-logs-dir <dir>', 'directory of container logs, such as /var/log/pods (default: logs/pods in --root-dir)')
      .option('--pod-manifest-path <path>', 'folder of pod manifests, or one, that run here whatever the API says')
      .option('--cluster-domain <domain>', 'domain of the cluster DNS', 'cluster.local')
      .option('--image-catalog <dir>', 'folder of JSON files that describe further images of the process runtime')
      .option(
        '--pod-network <kind>',
        'loopback, or host-routes to make the pod range local to this host (CAP_NET_ADMIN)',
        'loopback',
      );
    integerFlag(command, 'port', 'where to serve', 10_250, { min: 0, max: 65_535 });
    integerFlag(command, 'max-pods', 'how many pods may run here', 110, { min: 1 });
    listFlag(command, 'eviction-hard', 'thresholds at which pods are evicted: memory.available<100Mi,nodefs.available<10%');
    durationFlag(command, 'ended-logs-max-age', 'how long logs of containers that are gone can be searched', '24h');
    integerFlag(command, 'ended-logs-max-mib', 'how many MiB of them are kept, the newest; 0 for none', 256, { min: 0 });
    listFlag(command, 'node-labels', 'key=value labels to register with');
    listFlag(command, 'cluster-dns', 'addresses of the cluster DNS, for resolv.conf of pods');
    listFlag(command, 'register-with-taints', 'key=value:Effect taints to register with');
    durationFlag(command, 'node-status-update-frequency', "how often the node's status is computed", '10s');
    addFieldFlags(command);
    command
      .command('stop-pods')
      .description('stops every container that a kubelet with this --root-dir left running, without asking the API')
      .option('--remove', 'leaves nothing of them in the container runtime', false)
      .action(async ({ remove }: { readonly remove: boolean }, self: typeof command) =>
        stopPodsOf((self.optsWithGlobals() as KubeletFlags).rootDir, remove),
      );
  },
  async run(flags, { clock, random, log, metrics, signal: stopped }, isGiven) {
    const terminationRequested = new Promise((resolve) => process.on('SIGUSR2', resolve));
    const terminated = new AbortController();
    const signal = AbortSignal.any([stopped, terminated.signal]);
    process.umask(0o022); // containers of any user read what the kubelet creates
    keepHeapSmall();
    const members = flags.config === undefined ? {} : await readConfigurationFile(flags.config);
    const config = readConfig(flags, {
      members,
      ...(isGiven !== undefined && { isGiven }),
      warn: (fields) =>
        log.warn({ fields }, 'these KubeletConfiguration fields are ignored: the kubelet does not implement them'),
    });
    warnIgnored(log, checkGatesOfFile(config.settings.featureGates));
    const [{ ApiClient, loadKubeconfig }, { Kubelet }, { openRuntime }, { openNodeCredentials }] = await Promise.all([
      import('@flotilla/client'),
      import('./kubelet.js'),
      import('./open-runtime.js'),
      import('./credentials/node-credentials.js'),
    ]);
    const tracer = await tracerOf(config, { clock, random, log });
    const credentials = await openNodeCredentials(config, clock, log);
    const runtime = await openRuntime(config, { clock, log, tracer, credentials });
    const connection = await loadKubeconfig(config.kubeconfig, flags.master === undefined ? {} : { servers: [flags.master] });
    const client = new ApiClient({
      connection,
      clock,
      random,
      log,
      userAgent: 'kubelet/v1.34.0 (flotilla)',
      onAttempt: restClientMetrics(metrics),
      moreHeaders: tracer && ((method) => (method === 'GET' ? tracer.headersOfRead() : tracer.headers())),
    });
    log.info({ node: config.nodeName, address: config.nodeIp, port: config.port }, 'kubelet starting');
    const shutdown = new AbortController();
    process.once('SIGPWR', () => shutdown.abort());
    const hostShutdown = shutdown.signal;
    try {
      const kubelet = new Kubelet(config, {
        client,
        runtime,
        credentials,
        clock,
        random,
        log,
        metrics,
        tracer,
        signal,
        hostShutdown,
      });
      void terminationRequested
        .then(() => kubelet.terminatePods())
        .catch((error: unknown) => log.error({ err: error }, 'failed to terminate pods; run "flotilla kubelet stop-pods"'))
        .finally(() => terminated.abort());
      await kubelet.run();
    } finally {
      await client.close();
      await tracer?.close();
    }
  },
});

/**
 * Room for new objects grows with every burst of pods and is never given back: 40 MB of a process that is idle most of the time. As small
 * as it is at first, it is cleaned up more often, which costs a busy kubelet a few percent of its time.
 */
function keepHeapSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
}

async function stopPodsOf(rootDir: string, remove: boolean): Promise<void> {
  const { stopPods } = await import('./stop-pods.js');
  const stopped = await stopPods(rootDir, { clock: systemClock, remove });
  process.stdout.write(`${stopped} container${stopped === 1 ? '' : 's'} stopped\n`);
}
