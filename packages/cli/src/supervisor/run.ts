import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Cancel, Logger } from '@flotilla/base';
import { collectWhenQuiet, createLogger, leaveRoomForGroups, systemClock, systemRandom } from '@flotilla/process';
import { flotillaCommand } from '../checkout.js';
import { nodeSetup } from '../checks/context.js';
import { startChecks } from '../checks/index.js';
import { LaptopHosts } from '../hosts/laptop-hosts.js';
import { servesForOldAddress } from '../machine/new-address.js';
import { allowForwarding } from '../machine/preflight.js';
import { isShuttingDown } from '../machine/service.js';
import { isDue, readCertificates } from '../pki/expiry.js';
import type { SavedCluster, StateDir } from '../state-dir.js';
import { hasNodeBalancer, type Machine } from '../topology/machine.js';
import { serveControl } from './control-server.js';
import { closeInheritedDescriptors } from './inherited-descriptors.js';
import { forwardToJournal } from './journal.js';
import { renewalLookMs } from './limits.js';
import { keepLogsRotated } from './log-rotation.js';
import { keepCertificatesValid } from './renewal.js';
import { Supervisor } from './supervisor.js';

/**
 * Runs a supervisor in this process until SIGTERM or SIGINT.
 * @param output where the processes' logs go: to files, or to this process's own output
 * @param keepPods whether pods keep running when it stops, unless the machine is shutting down
 * @throws ConfigError when another supervisor of the same state folder runs
 */
export async function runSupervisor(
  state: StateDir,
  saved: SavedCluster,
  output: 'files' | 'inherit',
  keepPods = false,
): Promise<void> {
  const { cluster, specs, machine } = saved;
  closeInheritedDescriptors();
  const log = await createLogger({ name: 'supervisor', level: 'info', format: 'json' });
  makeRoomForPods();
  if (machine !== undefined) allowForwarding();
  const ending = new AbortController();
  const shutdown = () => ending.abort(new Error('the cluster is going down'));
  process.on('SIGTERM', shutdown);
  process.on('SIGINT', shutdown);
  state.makeSockets();
  mkdirSync(state.pids, { recursive: true, mode: 0o700 });
  const hosts =
    cluster.bridge === undefined
      ? undefined
      : await LaptopHosts.open(state, cluster, cluster.bridge, { clock: systemClock, log });
  const supervisor = new Supervisor({
    state,
    specs,
    output,
    command: flotillaCommand,
    ...(hosts !== undefined && { hosts }),
    clock: systemClock,
    random: systemRandom,
    log,
  });
  const setup = nodeSetup(saved);
  const checks = setup === undefined ? async () => [] : startChecks({ ...setup, proxyReports: () => supervisor.proxyReports() });
  const control = await serveControl({ socketPath: state.controlSocket, supervisor, checks, log });
  state.saveSupervisor(process.pid);
  const endCollector = collectWhenQuiet(systemClock);
  const endRenewal = renewalOf(state, machine, log);
  const endRotation = keepLogsRotated(state.logs, systemClock, log);
  const endJournal =
    output === 'files'
      ? forwardToJournal(
          specs.map(({ name }) => join(state.logs, `${name}.log`)),
          log,
        )
      : () => {};
  const ended = once(ending.signal, 'abort');
  if (machine !== undefined && hasNodeBalancer(machine)) {
    const { followApiServers } = await import('../machine/follow-api-servers.js'); // the API client is large
    followApiServers(state, machine, log, ending.signal).catch((err: unknown) =>
      log.error({ err }, 'failed to watch the API servers; the list stays as it is'),
    );
  }
  await supervisor.start(ending.signal).catch((error: unknown) => {
    if (!ending.signal.aborted) throw error;
  });
  await ended;
  endRenewal();
  endRotation();
  endCollector();
  await supervisor.stop({ keepPods: keepPods && !isShuttingDown() });
  endJournal();
  await hosts?.end();
  control.close();
  rmSync(state.sockets, { recursive: true, force: true });
  log.info({}, 'all processes stopped');
}

/** Certificates that several hosts share are their maker's to renew. In a process of its own: the library for them is large. */
function renewalOf(state: StateDir, machine: Machine | undefined, log: Logger): Cancel {
  if (dirname(state.pki) !== state.root) return () => {};
  const [executable, ...leading] = flotillaCommand;
  return keepCertificatesValid({
    ...{ clock: systemClock, log, everyMs: renewalLookMs },
    isDue: (nowMs) =>
      readCertificates(state.pki).some((certificate) => isDue(certificate, nowMs)) ||
      (machine !== undefined && servesForOldAddress(state, machine)),
    renew: () => promisify(execFile)(executable, [...leading, 'certs', 'renew', '--state-dir', state.root]),
  });
}

/** Where control groups are this user's, those of pods will lie beside the one of all processes that start here. */
function makeRoomForPods(): void {
  try {
    leaveRoomForGroups();
  } catch {
    // not this user's: kubelets say that there are no limits
  }
}
