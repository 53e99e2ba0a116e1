import {
  boolean,
  bytes,
  duration,
  graceByPriority,
  integer,
  noEffect,
  oneOf,
  plainText,
  rawMapping,
  taints,
  text,
  textMap,
  texts,
} from './field.ts';
import type { SettingsOf } from './resolve.ts';

export const configKind = 'KubeletConfiguration';
export const configApiVersion = 'kubelet.config.k8s.io/v1beta1';

const percent = { min: 0, max: 100 } as const;
const positive = { min: 1, zero: 'unset' } as const;
const count = { min: 0 } as const;

/**
 * Every field of Kubernetes' `KubeletConfiguration`. Defaults match Kubernetes' unless Flotilla
 * deliberately differs.
 */
export const kubeletConfiguration = {
  // Pods and the container runtime.
  staticPodPath: text(''),
  fileCheckFrequency: duration('20s'),
  syncFrequency: duration('1m0s'),
  maxPods: integer(110, positive),
  podsPerCore: integer(0, count),
  crashLoopBackOff: { maxContainerRestartPeriod: duration('5m0s') },
  containerRuntimeEndpoint: text(''),
  cgroupRoot: text('/'),
  podLogsDir: text(''),
  podPidsLimit: integer(-1, { min: -1 }),
  singleProcessOOMKill: boolean(false),
  cpuCFSQuota: boolean(true),
  cpuCFSQuotaPeriod: duration('100ms'),
  memorySwap: { swapBehavior: oneOf('NoSwap', 'LimitedSwap') },
  featureGates: rawMapping(),
  seccompDefault: boolean(false),
  allowedUnsafeSysctls: texts(),
  clusterDomain: text('cluster.local'),
  clusterDNS: texts(),
  resolvConf: plainText('/etc/resolv.conf'),

  // Node registration and status.
  nodeStatusUpdateFrequency: duration('10s'),
  nodeStatusReportFrequency: duration('5m0s'),
  nodeStatusMaxImages: integer(50, { min: -1 }),
  nodeLeaseDurationSeconds: integer(40, positive),
  registerWithTaints: taints(),
  providerID: text(''),
  systemReserved: textMap(),
  kubeReserved: textMap(),
  enforceNodeAllocatable: texts(['pods']),

  // HTTPS server, authentication and authorization.
  address: text(''),
  port: integer(10_250, { min: 0, max: 65_535 }),
  tlsCertFile: text(''),
  tlsPrivateKeyFile: text(''),
  rotateCertificates: boolean(false),
  serverTLSBootstrap: boolean(false),
  tlsCipherSuites: texts(),
  tlsMinVersion: text('VersionTLS12'),
  enableServer: boolean(true),
  enableDebuggingHandlers: boolean(true),
  authentication: {
    x509: { clientCAFile: text('') },
    webhook: { enabled: boolean(true), cacheTTL: duration('2m0s') },
    anonymous: { enabled: noEffect(false) },
  },
  authorization: {
    mode: noEffect('Webhook'),
    webhook: { cacheAuthorizedTTL: duration('5m0s'), cacheUnauthorizedTTL: duration('30s') },
  },
  enableSystemLogHandler: boolean(true),
  enableSystemLogQuery: boolean(false),

  // OpenTelemetry tracing.
  tracing: rawMapping(),

  // Image pulls. By default, any number run concurrently.
  serializeImagePulls: boolean(false),
  maxParallelImagePulls: integer(0, count),
  imagePullCredentialsVerificationPolicy: oneOf(
    'NeverVerifyPreloadedImages',
    'NeverVerify',
    'NeverVerifyAllowlistedImages',
    'AlwaysVerify',
  ),
  preloadedImagesVerificationAllowlist: texts(),

  // Image garbage collection and log rotation.
  imageMinimumGCAge: duration('2m0s'),
  imageMaximumGCAge: duration('0s'),
  imageGCHighThresholdPercent: integer(85, percent),
  imageGCLowThresholdPercent: integer(80, percent),
  containerLogMaxSize: bytes('10Mi'),
  containerLogMaxFiles: integer(5, { min: 2 }),
  containerLogMonitorInterval: duration('10s'),

  // Node-pressure eviction.
  // The disks' thresholds are `defaultReserve`. Kubernetes' shares would stop a site on one machine while gigabytes are free.
  evictionHard: textMap({
    'imagefs.available': '256Mi',
    'imagefs.inodesFree': '10k',
    'memory.available': '100Mi',
    'nodefs.available': '256Mi',
    'nodefs.inodesFree': '10k',
  }),
  evictionSoft: textMap(),
  evictionSoftGracePeriod: textMap(),
  // Five minutes in Kubernetes, where an evicted pod has other nodes. Controllers delay a pod that is evicted again.
  evictionPressureTransitionPeriod: duration('10s'),
  evictionMaxPodGracePeriod: integer(0, count),
  evictionMinimumReclaim: textMap(),
  // False in Kubernetes, where setting one threshold turns the others off, and a disk then fills up unchecked.
  mergeDefaultEvictionSettings: boolean(true),
  localStorageCapacityIsolation: boolean(true),

  // Graceful node shutdown.
  shutdownGracePeriod: duration('0s'),
  shutdownGracePeriodCriticalPods: duration('0s'),
  shutdownGracePeriodByPodPriority: graceByPriority(),
  configMapAndSecretChangeDetectionStrategy: oneOf('Watch', 'Cache', 'Get'),

  // Accepted but ignored.
  cgroupDriver: noEffect(),
  cgroupsPerQOS: noEffect(true),
  containerLogMaxWorkers: noEffect(1),
  contentType: noEffect('application/json'),
  cpuManagerPolicy: noEffect('none'),
  cpuManagerPolicyOptions: noEffect(),
  cpuManagerReconcilePeriod: noEffect(),
  draManagerReconcilePeriod: noEffect(),
  enableContentionProfiling: noEffect(false),
  enableControllerAttachDetach: noEffect(true),
  enableDebugFlagsHandler: noEffect(false),
  enableProfilingHandler: noEffect(false),
  eventBurst: noEffect(),
  eventRecordQPS: noEffect(),
  failCgroupV1: noEffect(false),
  failSwapOn: noEffect(false),
  hairpinMode: noEffect('hairpin-veth'),
  healthzBindAddress: noEffect(),
  healthzPort: noEffect(),
  httpCheckFrequency: noEffect(),
  imageServiceEndpoint: noEffect(),
  iptablesDropBit: noEffect(),
  iptablesMasqueradeBit: noEffect(),
  kernelMemcgNotification: noEffect(false),
  kubeAPIBurst: noEffect(),
  kubeAPIQPS: noEffect(),
  kubeReservedCgroup: noEffect(),
  kubeletCgroups: noEffect(),
  logging: noEffect(),
  makeIPTablesUtilChains: noEffect(false),
  maxOpenFiles: noEffect(),
  memoryManagerPolicy: noEffect('None'),
  memoryReservationPolicy: noEffect('None'),
  memoryThrottlingFactor: noEffect(),
  oomScoreAdj: noEffect(),
  podCIDR: noEffect(),
  protectKernelDefaults: noEffect(false),
  qosReserved: noEffect(),
  readOnlyPort: noEffect(0),
  registerNode: noEffect(true),
  registryBurst: noEffect(),
  registryPullQPS: noEffect(),
  reservedMemory: noEffect(),
  reservedSystemCPUs: noEffect(),
  runOnce: noEffect(false),
  runtimeRequestTimeout: noEffect('2m0s'),
  showHiddenMetricsForVersion: noEffect(),
  staticPodURL: noEffect(),
  staticPodURLHeader: noEffect(),
  streamingConnectionIdleTimeout: noEffect(),
  systemCgroups: noEffect(),
  systemReservedCgroup: noEffect(),
  tlsCurvePreferences: noEffect(),
  topologyManagerPolicy: noEffect('none'),
  topologyManagerPolicyOptions: noEffect(),
  topologyManagerScope: noEffect(),
  userNamespaces: noEffect(),
  volumePluginDir: noEffect(),
  volumeStatsAggPeriod: noEffect(),
} as const;

export type KubeletSettings = SettingsOf<typeof kubeletConfiguration>;
