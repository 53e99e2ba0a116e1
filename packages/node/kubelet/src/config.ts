import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { availableParallelism, hostname, totalmem } from 'node:os';
import { join, resolve } from 'node:path';
import { isRecord, type Taint } from '@flotilla/api';
import { errorMessage, parseSubnet, type Subnet } from '@flotilla/base';
import { ConfigError, hasCloudController, requiredFlag, tlsPolicy } from '@flotilla/process';
import { defaultReservedMemory } from './configuration/allocatable-default.ts';
import { type CertificateSettings, certificateSettings } from './configuration/certificate-settings.ts';
import { configurationProblems } from './configuration/configuration-problems.ts';
import { isDerivedSignal, readThresholds, type Threshold } from './configuration/eviction-thresholds.ts';
import { withFieldFlags } from './configuration/field-flags.ts';
import { fieldsFromFlags } from './configuration/fields-from-flags.ts';
import { checkImagePullSettings } from './configuration/image-pulls.ts';
import { type KubeletSettings, kubeletConfiguration } from './configuration/kubelet-configuration.ts';
import type { KubeletFlags } from './configuration/kubelet-flags.ts';
import { resolveConfiguration } from './configuration/resolve.ts';
import { defaultArchivedLogLimits } from './limits.ts';
import type { ClusterDns } from './network/dns-config.ts';
import { defaultAddress } from './node/machine.ts';
import { readNodeIps } from './node/node-ips.ts';
import { realPath } from './real-path.ts';
import type { HostPathRules } from './volumes/host-paths.ts';

const runtimeKinds = ['process', 'builtin'] as const;
/** `auto` selects the CRI runtime at `criSocket` if it responds, otherwise the built-in one. */
type RuntimeKind = (typeof runtimeKinds)[number] | 'cri' | 'auto';

export interface KubeletConfig {
  readonly kubeconfig: string;
  readonly nodeName: string;
  readonly nodeIp: string;
  /** Returns `nodeIp`, followed by the node's address of the other IP family if it has one. */
  readonly nodeIps?: () => readonly string[];
  readonly nodeExternalIp?: string | undefined;
  /** Defined only if the node uses an external cloud provider. `givenIp` is `--node-ip`, if specified. */
  readonly cloud: { readonly givenIp: string | undefined } | undefined;
  readonly address: string;
  readonly port: number;
  readonly tls: { readonly cert: string; readonly key: string; readonly clientCa: string | undefined };
  readonly certificates?: CertificateSettings;
  readonly rootDir: string;
  readonly nodeLabels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly maxPods: number;
  readonly nodeStatusUpdateMs: number;
  readonly imageCatalog: string | undefined;
  readonly hostRoutes: boolean;
  readonly runtime: RuntimeKind;
  /** Whether neither a flag nor the configuration file has chosen the runtime. */
  readonly isDefaultRuntime?: boolean;
  /** Whether pods start even if their `RuntimeDefault` seccomp profile or a NetworkPolicy cannot be enforced. */
  readonly allowsWeakIsolation?: boolean;
  /** Socket of an external CRI runtime. */
  readonly criSocket: string;
  /** Parent cgroup of the pod cgroups. */
  readonly cgroupRoot: string;
  /** The pause image of CRI runtimes. */
  readonly sandboxImage: string;
  readonly dns: ClusterDns;
  readonly hostPaths?: HostPathRules;
  /** Whether other nodes or programs run on this machine, so that its usage is not the node's. */
  readonly sharedMachine?: boolean;
  /** Image store directory. Kubelets on the same machine may share it. */
  readonly imageDir: string;
  /** `unix:///path` of a proxy for image pulls, for hosts without egress. */
  readonly imageProxy: string | undefined;
  readonly probeResultsDir?: string | undefined;
  readonly routedLoopback?: Subnet | undefined;
  readonly podMtuOverhead?: number | undefined;
  /** Path of the file with per-registry mirrors and CAs. */
  readonly registries: string | undefined;
  readonly credentialProviders?: { readonly config: string; readonly binDir: string };
  readonly resolvConf: string;
  /** Retention limits for the logs of deleted containers. */
  readonly endedLogs: { readonly ageMaxMs: number; readonly bytesMax: number };
  /** The parsed `KubeletConfiguration`, with defaults and flags applied. */
  readonly settings: KubeletSettings;
  /** The effective settings in `KubeletConfiguration` format, as served at `/configz`. */
  readonly effective: Readonly<Record<string, unknown>>;
  /** Hard and soft eviction thresholds. */
  readonly thresholds: readonly Threshold[];
}

export interface GivenConfiguration {
  /** Fields of the `KubeletConfiguration` file. */
  readonly members?: Readonly<Record<string, unknown>>;
  /** Whether a flag was set explicitly. Explicit flags override the file. */
  readonly isGiven?: (flag: string) => boolean;
  /** Called with the fields that are set but have no effect. */
  readonly warn?: (ineffective: readonly string[]) => void;
  /** Whether `members` lacks the files of `--config-dir`, which may complete a setting that is invalid alone. */
  readonly isPartial?: boolean;
}

/** @throws ConfigError naming the invalid flag or configuration field */
export function readConfig(flags: KubeletFlags, given: GivenConfiguration = {}): KubeletConfig {
  const { settings, effective, fields } = resolveSettings(flags, given);
  const { runtime, criSocket } = runtimeAt(settings.containerRuntimeEndpoint || 'auto');
  for (const server of settings.clusterDNS)
    if (isIP(server) === 0) throw new ConfigError(`--cluster-dns: "${server}" is not an IP address`);
  if (flags.podNetwork !== 'loopback' && flags.podNetwork !== 'host-routes') {
    throw new ConfigError(`--pod-network: want loopback or host-routes, not "${flags.podNetwork}"`);
  }

  const rootDir = realPath(flags.rootDir);
  const { nodeIp, nodeIps } = readNodeIps(flags.nodeIp ?? defaultAddress());
  tlsPolicy(settings);
  checkImagePullSettings(settings);
  checkCgroupSettings(settings);
  if (settings.enableSystemLogQuery && !settings.enableSystemLogHandler)
    throw new ConfigError('--config: enableSystemLogQuery needs enableSystemLogHandler');

  const nodeLabels = Object.fromEntries(flags.nodeLabels.map(parseLabel));
  const problems = configurationProblems({ fields, flags, settings, nodeLabels, hasCgroupV2: hasCgroupV2() });
  if (problems.length > 0 && given.isPartial !== true) throw new ConfigError(`invalid configuration: ${problems.join('; ')}`);

  return {
    kubeconfig: requiredFlag('kubeconfig', flags.kubeconfig),
    nodeName: (flags.hostnameOverride ?? hostname()).toLowerCase(),
    nodeIp,
    nodeIps,
    nodeExternalIp: externalIpOf(flags),
    cloud: hasCloudController(flags.cloudProvider) ? { givenIp: flags.nodeIp && nodeIps().join() } : undefined,
    address: settings.address || nodeIp,
    port: settings.port,
    ...certificateSettings(flags, settings),
    rootDir,
    nodeLabels,
    taints: settings.registerWithTaints,
    maxPods: maxPodsOf(settings),
    nodeStatusUpdateMs: settings.nodeStatusUpdateFrequency,
    imageCatalog: flags.imageCatalog === undefined ? undefined : resolve(flags.imageCatalog),
    hostRoutes: flags.podNetwork === 'host-routes',
    runtime,
    criSocket,
    cgroupRoot: settings.cgroupRoot,
    sandboxImage: flags.podInfraContainerImage,
    dns: { servers: settings.clusterDNS, domain: settings.clusterDomain },
    imageDir: flags.imageDir === undefined ? join(rootDir, 'images') : realPath(flags.imageDir),
    hostPaths: hostPathRules(flags),
    isDefaultRuntime: settings.containerRuntimeEndpoint === '',
    allowsWeakIsolation: flags.allowWeakIsolation === true,
    sharedMachine: flags.sharedMachine === true,
    imageProxy: flags.imageProxy,
    probeResultsDir: flags.probeResultsDir,
    routedLoopback: routedLoopbackOf(flags, runtime),
    podMtuOverhead: flags.podMtuOverhead,
    registries: flags.registries,
    ...((flags.imageCredentialProviderConfig ?? flags.imageCredentialProviderBinDir) !== undefined && {
      credentialProviders: {
        config: requiredFlag('image-credential-provider-config', flags.imageCredentialProviderConfig),
        binDir: requiredFlag('image-credential-provider-bin-dir', flags.imageCredentialProviderBinDir),
      },
    }),
    resolvConf: settings.resolvConf,
    endedLogs: {
      ageMaxMs: flags.endedLogsMaxAge ?? defaultArchivedLogLimits.ageMaxMs,
      bytesMax: flags.endedLogsMaxMib === undefined ? defaultArchivedLogLimits.bytesMax : flags.endedLogsMaxMib * 2 ** 20,
    },
    settings,
    effective,
    thresholds: thresholdsOf(settings, fields),
  };
}

function resolveSettings(flags: KubeletFlags, { members = {}, isGiven = () => true, warn }: GivenConfiguration) {
  let fields = withFieldFlags({ ...members, ...fieldsFromFlags(flags, isGiven) }, flags);
  const { defaultReservedMemory: quantity } = flags;
  const memory = quantity && defaultReservedMemory(fields, { quantity, memoryBytes: totalmem() });
  const reserved = fields['kubeReserved'] ?? {};
  if (memory && isRecord(reserved)) fields = { ...fields, kubeReserved: { ...reserved, memory } };
  try {
    const resolved = resolveConfiguration(kubeletConfiguration, fields);
    const ineffective = [...resolved.ineffective, ...ineffectiveValues(resolved.settings)];
    if (ineffective.length > 0) warn?.(ineffective);
    return { ...resolved, fields };
  } catch (error) {
    throw new ConfigError(`--config: ${errorMessage(error)}`);
  }
}

/** The values of implemented fields that have no effect. */
function ineffectiveValues(settings: KubeletSettings): readonly string[] {
  const { enforceNodeAllocatable, serverTLSBootstrap, tlsCertFile, evictionHard, evictionSoft, memorySwap } = settings;
  const lacksSwapLimits = memorySwap.swapBehavior === 'LimitedSwap' && !hasCgroupV2();
  return [
    ...enforceNodeAllocatable
      .filter((name) => name !== 'pods' && name !== 'none')
      .map((name) => `enforceNodeAllocatable: ${name}`),
    ...(serverTLSBootstrap && tlsCertFile !== '' ? ['serverTLSBootstrap together with tlsCertFile'] : []),
    ...(lacksSwapLimits ? ['memorySwap on cgroup v1'] : []),
    ...Object.keys({ ...evictionHard, ...evictionSoft }).filter(isDerivedSignal),
  ];
}

function hasCgroupV2(): boolean {
  return existsSync('/sys/fs/cgroup/cgroup.controllers');
}

function thresholdsOf(settings: KubeletSettings, fields: Readonly<Record<string, unknown>>): readonly Threshold[] {
  // `settings` has the defaults in place of a missing field, where they would pass for the owner's.
  const given = isRecord(fields['evictionHard'])
    ? settings
    : { ...settings, evictionHard: {}, mergeDefaultEvictionSettings: true };
  try {
    return readThresholds(given, kubeletConfiguration.evictionHard.readDefault());
  } catch (error) {
    throw new ConfigError(`--config: ${errorMessage(error)}`);
  }
}

function checkCgroupSettings({ cpuCFSQuotaPeriod }: KubeletSettings): void {
  if (cpuCFSQuotaPeriod < 1 || cpuCFSQuotaPeriod > 1_000)
    throw new ConfigError('--config: cpuCFSQuotaPeriod must be between 1ms and 1s');
}

function maxPodsOf({ maxPods, podsPerCore }: KubeletSettings): number {
  return podsPerCore === 0 ? maxPods : Math.min(maxPods, podsPerCore * availableParallelism());
}

/** containerd's default socket. */
const containerdSocket = '/run/containerd/containerd.sock';

/** @throws ConfigError */
function runtimeAt(endpoint: string): Pick<KubeletConfig, 'runtime' | 'criSocket'> {
  const path = /^unix:\/\/(\/.+)$/.exec(endpoint)?.[1];
  if (path !== undefined) return { runtime: 'cri', criSocket: path };
  const runtime = endpoint === 'auto' ? 'auto' : runtimeKinds.find((kind) => endpoint === `${kind}://`);
  if (runtime !== undefined) return { runtime, criSocket: containerdSocket };
  const want = [...runtimeKinds.map((kind) => `${kind}://`), `unix://${containerdSocket}`].join(', ');
  throw new ConfigError(`--container-runtime-endpoint: "${endpoint}" is not supported, want ${want} or auto`);
}

function parseLabel(text: string): [string, string] {
  const at = text.indexOf('=');
  if (at < 1) throw new ConfigError(`--node-labels: invalid label "${text}", want key=value`);
  return [text.slice(0, at), text.slice(at + 1)];
}

function hostPathRules({ privateHostPaths = [], sharedHostPaths = [] }: KubeletFlags): HostPathRules {
  for (const [flag, paths] of Object.entries({ 'private-host-paths': privateHostPaths, 'shared-host-paths': sharedHostPaths }))
    for (const path of paths) if (!path.startsWith('/')) throw new ConfigError(`--${flag}: want absolute paths, not "${path}"`);
  // hostPath volumes in the user's own directories always map to the machine, even below a node-private path.
  // A system user's home is often below /var/lib.
  const ofUser = [process.env['HOME'] ?? '/', '/run/user', '/run/media'];
  return { private: privateHostPaths, shared: [...ofUser, ...sharedHostPaths] };
}

function externalIpOf({ nodeExternalIp, cloudProvider }: KubeletFlags): string | undefined {
  if (nodeExternalIp === undefined) return undefined;
  if (isIP(nodeExternalIp) !== 4) throw new ConfigError(`--node-external-ip: "${nodeExternalIp}" is not an IPv4 address`);
  if (hasCloudController(cloudProvider))
    throw new ConfigError("--node-external-ip: the cloud provider sets this node's addresses; remove the flag");
  return nodeExternalIp;
}

/** @throws ConfigError */
function routedLoopbackOf({ routedLoopbackCidr: text }: KubeletFlags, runtime: string): Subnet | undefined {
  if (text === undefined) return undefined;
  if (runtime !== 'builtin') throw new ConfigError('--routed-loopback-cidr requires --container-runtime-endpoint=builtin://');
  const cidr = /^127\.[1-9].*\/(1[6-9]|[23]\d)$/.test(text) ? parseSubnet(text) : undefined;
  if (cidr === undefined)
    throw new ConfigError('--routed-loopback-cidr must be a /16 or smaller in 127.0.0.0/8, outside 127.0.0.0/16');
  return cidr;
}
