import type { Logger } from '@flotilla/base';
import { type DaemonContext, defineDaemon, durationFlag, integerFlag, listFlag, reloadingFile } from '@flotilla/process';
import { balances } from './balance.js';
import { Balancer } from './balancer.js';
import { type Options, readBackend, readConfig, readVirtualIpSecret } from './config.js';
import { Fleet } from './fleet.js';
import { connectionsMaxDefault } from './limits.js';
import { collectStats } from './stats.js';
import { registerStats } from './stats-metrics.js';
import { serveStats } from './stats-server.js';
import { FloatingAddress } from './virtual-address/floating-address.js';
import { allowForeignBind, findInterface } from './virtual-address/network-interface.js';

export const daemon = defineDaemon<Options>({
  name: 'loadbalancer',
  description: 'TCP load balancer in front of the API servers',
  options(command) {
    command.option('--bind-address <ip>', 'address to accept connections on', '127.0.0.1');
    integerFlag(command, 'port', 'port to accept connections on', 6443, { min: 0, max: 65_535 });
    listFlag(command, 'backends', "the API servers: 'host:port,host:port weight 2 maxconn 100 backup,…'");
    command
      .option(
        '--backend-file <file>',
        "the lines of HAProxy's backend instead: balance, default-server, server …; read again when it changes",
      )
      .option('--balance <algorithm>', balances.join(', '), 'leastconn')
      .option(
        '--default-server <options>',
        "HAProxy's options of every server: 'weight 1 maxconn 0 maxqueue 0 inter 2s downinter 2s slowstart 0 …'",
      )
      .option('--timeout-queue <time>', 'how long a connection waits where all servers have reached their maxconn (default: 5s)')
      .option('--stats-auth <user:password>', 'who may see the statistics (default: everybody who gets there)');
    integerFlag(command, 'max-connections', 'connections at a time; more are refused', connectionsMaxDefault, { min: 1 });
    command.option('--health-check-path <path>', 'HTTPS path that answers 2xx when a backend is ready', '/readyz');
    durationFlag(command, 'health-check-interval', 'time between checks of a backend', '2s');
    durationFlag(command, 'health-check-timeout', 'time a check may take', '2s');
    integerFlag(command, 'health-check-fall', 'failures in a row that take a backend out', 3, { min: 1 });
    integerFlag(command, 'health-check-rise', 'successes in a row that put it back in', 2, { min: 1 });
    command.option('--health-check-ca <file>', 'verify backends against this CA (default: not verified)');
    command
      .option(
        '--virtual-ip <address>',
        'an address that one of several balancers has: the highest --priority with a backend that is up',
      )
      .option('--virtual-ip-interface <name>', 'where it lives (default: the interface whose network it is in)')
      .option('--virtual-ip-key-file <file>', 'secret shared by the balancers, which authenticates their advertisements')
      .option('--no-preempt', 'leave it where it is when a balancer of higher priority comes back');
    integerFlag(command, 'virtual-router-id', 'tells the balancers of one address from others in the network', 51, {
      min: 1,
      max: 255,
    });
    integerFlag(command, 'priority', 'whose it is: the highest', 100, { min: 1, max: 254 });
    durationFlag(command, 'advert-int', 'time between signs of life of who has it; three lost ones move it', '500ms');
    durationFlag(command, 'drain-timeout', 'time that open connections get on SIGTERM', '2s');
    command.option('--stats-address <host:port>', 'stats page, /stats.json, /metrics, /healthz; "" for none', '127.0.0.1:8404');
  },
  run,
});

async function run(options: Options, context: DaemonContext): Promise<void> {
  const { clock, log } = context;
  const config = readConfig(options);
  const secret = readVirtualIpSecret(options);
  const check = { path: options.healthCheckPath, timeoutMs: options.healthCheckTimeout, ca: config.healthCheckCa };
  const fleet: Fleet = new Fleet(config.backend, check, context, (backend, transition) => balancer.checked(backend, transition));
  const { pool } = fleet;
  const balancer = new Balancer(
    { host: options.bindAddress, port: options.port, maxConnections: options.maxConnections },
    { pool, clock, log, queueTimeoutMs: () => fleet.queueTimeoutMs, suspect: (backend) => fleet.run([backend]) },
  );
  const read = () => collectStats(balancer, pool.backends);
  registerStats(context.metrics, read);
  const backendsCheck = () => {
    if (!pool.backends.some((backend) => backend.state === 'up')) throw new Error('no backend is up');
  };
  const { stats: address, statsLogin: login } = config;
  const statsDeps = { read, checks: { backends: backendsCheck }, metrics: context.metrics, log, login };
  const stats = address && (await serveStats(address, statsDeps));
  if (options.virtualIp !== undefined) allowForeignBind();
  const port = await balancer.listen();
  log.info({ address: options.bindAddress, port, backends: pool.backends.map(({ name }) => name) }, 'accepting connections');
  fleet.run();
  const follow = followFiles(options, fleet, balancer, log);
  const floating = await float(options, secret, fleet, context);

  await aborted(context.signal);
  follow.close();
  await floating?.close();
  await balancer.close(options.drainTimeout);
  await fleet.close();
  await stats?.close();
}

async function float(
  options: Options,
  secret: string | undefined,
  { pool }: Fleet,
  { clock, log }: DaemonContext,
): Promise<FloatingAddress | undefined> {
  const { virtualIp: virtualAddress, virtualRouterId: routerId, priority, preempt, advertInt: intervalMs } = options;
  if (virtualAddress === undefined) return undefined;
  if (secret === undefined) log.warn({}, 'any host on this network can claim the virtual IP; set --virtual-ip-key-file');
  const networkInterface = findInterface(virtualAddress, options.virtualIpInterface);
  const isFit = () => pool.backends.some(({ state }) => state === 'up');
  return FloatingAddress.open({
    virtualAddress,
    secret,
    routerId,
    priority,
    preempt,
    intervalMs,
    networkInterface,
    clock,
    log,
    isFit,
  });
}

/** What may change while connections go on. */
function followFiles(options: Options, fleet: Fleet, balancer: Balancer, log: Logger): { close(): void } {
  const { healthCheckCa, backendFile } = options;
  const authority = healthCheckCa === undefined ? undefined : reloadingFile(healthCheckCa, log);
  authority?.onChange((ca) => fleet.trust(ca.toString()));
  const backends = backendFile === undefined ? undefined : reloadingFile(backendFile, log);
  backends?.onChange(() => {
    try {
      fleet.run(fleet.replace(readBackend(options)));
      balancer.changed();
      log.info({ backends: fleet.pool.backends.map(({ name }) => name) }, 'backends replaced');
    } catch (error) {
      log.error({ err: error }, 'backends stay as they were');
    }
  });
  return {
    close() {
      authority?.close();
      backends?.close();
    },
  };
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}
