import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import type { Logger } from '@flotilla/base';
import { certificateNames, type ProcessSpec } from '@flotilla/cluster';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import { type ReloadingTls, reloadingTls, type TlsMaterial } from '@flotilla/process';
import type { ProxyReport } from './checks/check.ts';
import { probeTimeoutMs } from './limits.ts';

/** As long as the daemons keep an idle connection. */
const idleMs = 90_000;

export type Role = 'leader' | 'standby' | 'follower' | '';

/**
 * Probes the health and role of processes over HTTP(S), with keep-alive connections. Certificates
 * are reloaded when they change.
 */
export class Prober {
  /**
   * The TLS credentials for probes. Undefined on a dedicated store machine, which has no cluster CA and
   * serves health checks over plain HTTP.
   */
  readonly #tls: ReloadingTls | undefined;
  #pool: ConnectionPool;

  constructor(pkiFolder: string, log: Logger) {
    const file = (name: string) => join(pkiFolder, name);
    const cert = file(`${certificateNames.healthClient}.crt`);
    const key = file(`${certificateNames.healthClient}.key`);
    const ca = file(`${certificateNames.ca}.crt`);
    const isStoreHost = !existsSync(ca) && existsSync(file(`${certificateNames.storeCa}.crt`));
    this.#tls = isStoreHost ? undefined : reloadingTls({ cert, key, ca }, log);
    this.#pool = poolFor(this.#tls?.current() ?? {});
    this.#tls?.onChange((next) => {
      const before = this.#pool;
      this.#pool = poolFor(next);
      before.close();
    });
  }

  async healthy(spec: ProcessSpec): Promise<boolean> {
    try {
      const response = await this.#get(spec.health.url, spec.health.path);
      await response.body.dump();
      return response.statusCode === 200;
    } catch {
      // Any failure means unhealthy; the process logs the cause.
      return false;
    }
  }

  /** Reads a process's leader election role from its metrics. */
  async role(spec: ProcessSpec): Promise<Role> {
    if (!['store', 'scheduler', 'controller-manager', 'cloud-controller-manager'].includes(spec.component)) return '';
    try {
      const response = await this.#get(spec.health.url, '/metrics');
      return response.statusCode === 200 ? roleFromMetrics(spec.component, await response.body.text()) : '';
    } catch {
      // Ignore the error, because the health probe already reports a process that does not respond.
      return '';
    }
  }

  /**
   * Asks a node's Service proxy which of its features do not work on that host.
   * @returns an empty report if the proxy does not respond
   */
  async proxyReport(spec: ProcessSpec): Promise<ProxyReport> {
    try {
      const { body } = await this.#get(spec.health.url, '/degraded');
      return JSON.parse(await body.text());
    } catch {
      // Ignore the error, because the health probe already reports a proxy that does not respond.
      return {};
    }
  }

  #get(origin: string, path: string) {
    return this.#pool.request({ origin, path, method: 'GET' });
  }

  close(): void {
    this.#tls?.close();
    this.#pool.destroy();
  }
}

function poolFor(material: Partial<TlsMaterial>): ConnectionPool {
  const tls = { secureContext: createSecureContext(material) }; // avoids parsing the keys on each connection attempt
  return new ConnectionPool({ dial: (url) => dial(url, { tls, timeoutMs: probeTimeoutMs }), timeoutMs: probeTimeoutMs, idleMs });
}

/**
 * Parses the role from Prometheus metrics. Without the metric: empty for a store, else `standby`.
 */
export function roleFromMetrics(component: string, metrics: string): Role {
  const name = component === 'store' ? 'etcd_server_is_leader' : 'leader_election_master_status';
  const value = new RegExp(`^${name}(?:\\{[^}]*\\})? (\\d)`, 'm').exec(metrics)?.[1];
  if (value === '1') return 'leader';
  if (component === 'store') return value === '0' ? 'follower' : '';
  return 'standby';
}
