export { ConfigError } from '@flotilla/base';
export { type FeatureGates, isFeatureGate, isGateEnabled, parseFeatureGates } from '@flotilla/feature-gates';
export { checkDaemon } from './check-daemon.js';
export {
  type Daemon,
  type DaemonContext,
  daemonCommand,
  defineDaemon,
  resolveSettings,
  runDaemon,
  warnIgnored,
} from './daemon.js';
export { addCheckpointFlags, type CheckpointFlags, checkpointOptions } from './flags/checkpoint-flags.js';
export { componentFlagRules, controlPlaneFlagRules } from './flags/common-flag-rules.js';
export { type ComponentConfig, clientConnectionFields, leaderElectionFields } from './flags/component-config.js';
export { parseDuration } from './flags/duration.js';
export { checkFeatureGates } from './flags/feature-gates.js';
export {
  addFlagTable,
  checkFlagTable,
  type FlagTable,
  type IgnoredSetting,
  ignoredFlags,
  rejectedFlags,
  unknownFields,
} from './flags/flag-table.js';
export {
  booleanFlag,
  durationFlag,
  hasCloudController,
  integerFlag,
  listFlag,
  parseDurationFlag,
  parseInteger,
  requiredFlag,
} from './flags/flags.js';
export {
  addLeaderElectionFlags,
  electionOf,
  type LeaderElectionFlags,
} from './flags/leader-election-flags.js';
export { createLogger, type LogOptions } from './logging/logging.js';
export { progressPrefix, progressPrinter, withProgress } from './logging/progress.js';
export { collectWhenQuiet } from './memory/idle-gc.js';
export { createMetrics, leaderGauge, type Metrics } from './metrics/metrics.js';
export { metricsText } from './metrics/metrics-text.js';
export { Buckets, type Labels, readHistogram } from './metrics/read-histogram.js';
export { readCounter, readGauge } from './metrics/read-metrics.js';
export { restClientMetrics } from './metrics/rest-client-metrics.js';
export { workQueueMetrics } from './metrics/work-queue-metrics.js';
export { enterSandbox, type SandboxPlan, sandboxEnvironment } from './native/enter-sandbox.js';
export { type Koffi, loadKoffi } from './native/load-koffi.js';
export { feedWatchdog, notifyReady } from './native/notify-ready.js';
export { type ReloadingFile, reloadingConfig, reloadingFile } from './reloading/reloading-file.js';
export { type FileWatch, filePollIntervalMs, watchFiles } from './reloading/watch-files.js';
export { clientFilter, type IsAllowed, type NodeAddresses } from './serving/client-filter.js';
export { type HealthCheck, type HealthOptions, type HealthServer, runChecks, serveHealth } from './serving/health.js';
export { HealthMetrics } from './serving/health-metrics.js';
export { bufferTlsInput, listen, listenBacklog } from './serving/listen.js';
export { listenError } from './serving/listen-error.js';
export {
  addMetricsClientsFlag,
  type MetricsClientFlags,
  type MetricsRefusal,
  metricsRefusal,
} from './serving/metrics-clients.js';
export { requestUrl } from './serving/request-url.js';
export { addDelegatedAccessFlags, addServingFlags, type ServingFlags, servingOptions } from './serving/serving-flags.js';
export { type ZPages, zPages } from './serving/z-pages.js';
export { systemClock, systemRandom } from './system-clock.js';
export { certificatesIn, reloadingCaBundle } from './tls/ca-bundle.js';
export { followTls } from './tls/follow-tls.js';
export { explainPlainHttp, isPlainHttp, rejectPlainHttp } from './tls/plain-http.js';
export { selfSignedPair } from './tls/self-signed-tls.js';
export { type ReloadingTls, reloadingTls, type TlsMaterial, type TlsPaths } from './tls/tls.js';
export { addTlsPolicyFlags, type TlsPolicy, type TlsPolicyFlags, tlsPolicy } from './tls/tls-policy.js';
export { buildInfo, flotillaVersion, flotillaVersionIn, isOlderVersion, unnumberedVersion } from './version/flotilla-version.js';
export { kubernetesRelease, kubernetesVersion } from './version/kubernetes-release.js';
export { registerBuildInfo, versionInfo } from './version/version-info.js';
