export { ConfigError } from '@flotilla/base';
export { type FeatureGates, isFeatureGate, isGateEnabled, parseFeatureGates } from '@flotilla/feature-gates';
export { checkDaemon } from './check-daemon.ts';
export { exitOnSignals, interruptible } from './command-signals.ts';
export {
  type Daemon,
  type DaemonContext,
  daemonCommand,
  defineDaemon,
  resolveSettings,
  runDaemon,
  warnIgnored,
} from './daemon.ts';
export { addCheckpointFlags, type CheckpointFlags, checkpointOptions } from './flags/checkpoint-flags.ts';
export { componentFlagRules, controlPlaneFlagRules } from './flags/common-flag-rules.ts';
export { type ComponentConfig, clientConnectionFields, leaderElectionFields } from './flags/component-config.ts';
export { parseDuration } from './flags/duration.ts';
export { checkFeatureGates } from './flags/feature-gates.ts';
export {
  addFlagTable,
  checkFlagTable,
  type FlagTable,
  type IgnoredSetting,
  ignoredFlags,
  rejectedFlags,
  unknownFields,
} from './flags/flag-table.ts';
export {
  booleanFlag,
  durationFlag,
  hasCloudController,
  integerFlag,
  listFlag,
  parseDurationFlag,
  parseInteger,
  requiredFlag,
} from './flags/flags.ts';
export {
  addLeaderElectionFlags,
  electionOf,
  type LeaderElectionFlags,
} from './flags/leader-election-flags.ts';
export { createLogger, type LogOptions } from './logging/logging.ts';
export { progressPrefix, progressPrinter, withProgress } from './logging/progress.ts';
export { collectWhenQuiet } from './memory/idle-gc.ts';
export { createMetrics, leaderGauge, type Metrics } from './metrics/metrics.ts';
export { metricsText } from './metrics/metrics-text.ts';
export { Buckets, type Labels, readHistogram } from './metrics/read-histogram.ts';
export { readCounter, readGauge } from './metrics/read-metrics.ts';
export { restClientMetrics } from './metrics/rest-client-metrics.ts';
export { workQueueMetrics } from './metrics/work-queue-metrics.ts';
export { enterSandbox, type SandboxPlan, sandboxEnvironment } from './native/enter-sandbox.ts';
export { type Koffi, loadKoffi } from './native/load-koffi.ts';
export { feedWatchdog, notifyReady } from './native/notify-ready.ts';
export { printWarning, withVisibleControls } from './print-warning.ts';
export { type ReloadingFile, reloadingConfig, reloadingFile } from './reloading/reloading-file.ts';
export { type FileWatch, filePollIntervalMs, watchFiles } from './reloading/watch-files.ts';
export { clientFilter, type IsAllowed, type NodeAddresses } from './serving/client-filter.ts';
export { type HealthCheck, type HealthOptions, type HealthServer, runChecks, serveHealth } from './serving/health.ts';
export { HealthMetrics } from './serving/health-metrics.ts';
export { bufferTlsInput, listen, listenBacklog } from './serving/listen.ts';
export { listenError } from './serving/listen-error.ts';
export {
  addMetricsClientsFlag,
  type MetricsClientFlags,
  type MetricsRefusal,
  metricsRefusal,
} from './serving/metrics-clients.ts';
export { requestUrl } from './serving/request-url.ts';
export { addDelegatedAccessFlags, addServingFlags, type ServingFlags, servingOptions } from './serving/serving-flags.ts';
export { type ZPages, zPages } from './serving/z-pages.ts';
export { systemClock, systemRandom } from './system-clock.ts';
export { certificatesIn, reloadingCaBundle } from './tls/ca-bundle.ts';
export { followTls } from './tls/follow-tls.ts';
export { explainPlainHttp, isPlainHttp, rejectPlainHttp } from './tls/plain-http.ts';
export { selfSignedPair } from './tls/self-signed-tls.ts';
export { type ReloadingTls, reloadingTls, type TlsMaterial, type TlsPaths } from './tls/tls.ts';
export { addTlsPolicyFlags, type TlsPolicy, type TlsPolicyFlags, tlsPolicy } from './tls/tls-policy.ts';
export { buildInfo, flotillaVersion, flotillaVersionIn, isOlderVersion, unnumberedVersion } from './version/flotilla-version.ts';
export { kubernetesRelease, kubernetesVersion } from './version/kubernetes-release.ts';
export { registerBuildInfo, versionInfo } from './version/version-info.ts';
