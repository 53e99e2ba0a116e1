import { once } from 'node:events';
import tls from 'node:tls';
import { ConfigError, defineDaemon, notifyReady, tlsPolicy, warnIgnored } from '@flotilla/process';
import { readConfig, type StoreFlags } from './config.js';
import { readFeatureGates } from './feature-gates.js';
import { flagTable } from './flag-table.js';
import { addStoreFlags } from './flags.js';
import { runStore } from './run-store.js';
import { etcdVersion } from './server/limits.js';
import { addSnapshotCommands } from './snapshot/snapshot-commands.js';

export const daemon = defineDaemon<StoreFlags>({
  name: 'store',
  description: 'Runs a member of the replicated key-value store, which serves the etcd v3 API',
  environmentPrefix: 'ETCD',
  version: `etcd Version: ${etcdVersion}`,
  flagTable,
  options(command) {
    addStoreFlags(command);
    addSnapshotCommands(command);
  },
  async check(flags) {
    readConfig(flags);
    return readFeatureGates(flags.featureGates).ignored;
  },
  async run(flags, context) {
    warnIgnored(context.log, readFeatureGates(flags.featureGates).ignored);
    restrictTls(flags);
    const { failed, close } = await runStore(readConfig(flags), context);
    await notifyReady(context.log);
    try {
      await Promise.race([context.signal.aborted ? undefined : once(context.signal, 'abort'), failed]);
    } finally {
      await close();
    }
  },
});

/**
 * Makes the TLS flags the process defaults, so that they apply to every listener and peer
 * connection, as in etcd.
 */
function restrictTls({ tlsMinVersion = 'TLS1.2', cipherSuites = [] }: StoreFlags): void {
  if (!['', 'TLS1.2', 'TLS1.3'].includes(tlsMinVersion))
    throw new ConfigError(`--tls-min-version: want TLS1.2 or TLS1.3, not "${tlsMinVersion}"`);
  const { minVersion, ciphers } = tlsPolicy({
    tlsCipherSuites: cipherSuites,
    ...(tlsMinVersion === 'TLS1.3' && { tlsMinVersion: 'VersionTLS13' }),
  });
  if (minVersion !== undefined) tls.DEFAULT_MIN_VERSION = minVersion;
  if (ciphers !== undefined) tls.DEFAULT_CIPHERS = ciphers;
}
