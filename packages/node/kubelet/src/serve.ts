import { reloadingTls, tlsPolicy } from '@flotilla/process';
import type { FileSystemFacts } from '@flotilla/runtimes';
import type { BackupHolds } from './backup/backup-holds.js';
import type { KubeletConfig } from './config.js';
import type { LoadedImages } from './images/loaded-images.js';
import type { KubeletDeps } from './kubelet-deps.js';
import type { ArchivedLogs } from './logs/ended-logs.js';
import type { ProbeResults } from './metrics/probe-results.js';
import type { Readiness } from './node/node-object.js';
import type { PodSources } from './pod-sources.js';
import type { PodWorkers } from './pods/pod-workers.js';
import { Access, accessTtls } from './server/access/access.js';
import { SharedHostUsage } from './server/own-usage.js';
import type { RunningServer } from './server/server.js';
import type { StatusWriter } from './status/status-writer.js';
import type { ClaimedVolumes } from './volumes/claims.js';
import type { Csi } from './volumes/csi/open-csi.js';
import type { VolumeStats } from './volumes/csi/volume-stats.js';
import { localStats } from './volumes/local-stats.js';
import { StatsReader } from './volumes/stats-reader.js';
import type { VolumeUsage } from './volumes/volume-usage.js';

interface ServeDeps extends KubeletDeps {
  readonly sources: PodSources;
  readonly workers: PodWorkers;
  readonly statuses: StatusWriter;
  readonly probeResults: ProbeResults;
  readonly endedLogs: ArchivedLogs;
  readonly backupHolds: BackupHolds;
  readonly loadedImages: LoadedImages | undefined;
  readonly claims: ClaimedVolumes;
  readonly volumeUsage: VolumeUsage;
  readonly csi: Csi;
  readiness(): Readiness;
}

/** Starts the kubelet's HTTPS server, unless `enableServer` is false. */
export async function serve(config: KubeletConfig, deps: ServeDeps): Promise<RunningServer> {
  const { address, port, tls, nodeName, rootDir, settings } = config;
  const { client, clock, log, metrics } = deps;
  const pods = () => deps.workers.list().map((pod) => deps.statuses.withNewestStatus(pod));
  if (!settings.enableServer) return { port, close: async () => {} };

  const { startServer } = await import('./server/server.js');
  const statsReader = new StatsReader<FileSystemFacts>(clock);
  return startServer({
    address,
    port,
    tlsPolicy: tlsPolicy(settings),
    tls: reloadingTls({ cert: tls.cert, key: tls.key, ...(tls.clientCa !== undefined && { ca: tls.clientCa }) }, log),
    routes: {
      runtime: deps.runtime,
      metrics,
      probeMetrics: deps.probeResults.metrics,
      nodeName,
      rootDir,
      ownUsage: config.sharedMachine ? new SharedHostUsage() : undefined,
      systemLogDir: settings.enableSystemLogHandler ? '/var/log' : undefined,
      systemLogQuery: settings.enableSystemLogQuery,
      debuggingHandlers: settings.enableDebuggingHandlers,
      endedLogs: deps.endedLogs,
      loadedImages: deps.loadedImages,
      clock,
      configuration: config.effective,
      zPages: deps.zPages,
      pods,
      readiness: deps.readiness,
      volumeStats: () => volumeStats(deps, statsReader),
      localVolumes: () => deps.volumeUsage.volumes,
      backups: {
        runtime: deps.runtime,
        rootDir,
        imageDir: config.imageDir,
        hostPaths: config.hostPaths,
        holds: deps.backupHolds,
        thresholds: config.thresholds,
        claims: deps.claims,
        clock,
        log,
        pods: () => (deps.sources.hasListedPods ? deps.workers.list() : undefined),
      },
    },
    access: new Access(client, nodeName, clock, accessTtls(settings), settings.authentication.webhook.enabled),
    tracer: deps.tracer,
    log,
  });
}

async function volumeStats(
  deps: ServeDeps,
  reader: StatsReader<FileSystemFacts>,
): Promise<ReadonlyMap<string, readonly VolumeStats[]>> {
  const [drivers, local] = await Promise.all([
    deps.csi.volumes.stats(),
    localStats(deps.claims, deps.volumeUsage, deps.clock, reader),
  ]);
  return new Map(
    [...drivers.keys(), ...local.keys()].map((uid) => [uid, [...(drivers.get(uid) ?? []), ...(local.get(uid) ?? [])]]),
  );
}
