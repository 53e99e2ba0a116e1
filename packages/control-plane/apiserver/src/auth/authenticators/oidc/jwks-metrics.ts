import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import type { Metrics } from '@flotilla/process';
import { Gauge } from 'prom-client';

/** Records one fetch of an issuer's keys. `keySet` is the keys as JSON, or undefined on failure. */
export type JwksObserver = (issuerUrl: string, keySet: string | undefined, atMs: number) => void;

const prefix = 'apiserver_authentication_jwt_authenticator_jwks_fetch_last';

function hashOf(text: string): string {
  return `sha256:${createHash('sha256').update(text).digest('hex')}`;
}

function labelsOf(issuerUrl: string) {
  return { jwt_issuer_hash: hashOf(issuerUrl), apiserver_id_hash: hashOf(hostname()) };
}

interface JwksMetrics {
  readonly observe: JwksObserver;
  /** Removes the series of all other issuers. */
  retain(issuerUrls: readonly string[]): void;
}

const byRegistry = new WeakMap<Metrics['registry'], JwksMetrics>();

/** Returns the metrics that the issuers of all configuration reloads share. */
export function jwksMetrics({ registry }: Metrics): JwksMetrics {
  const metrics = byRegistry.get(registry) ?? register(registry);
  byRegistry.set(registry, metrics);
  return metrics;
}

function register(registry: Metrics['registry']): JwksMetrics {
  const gauge = (suffix: string, help: string, label: string) => {
    const labelNames = ['jwt_issuer_hash', 'apiserver_id_hash', label];
    return new Gauge({ name: `${prefix}_${suffix}`, help, labelNames, registers: [registry] });
  };
  const times = gauge(
    'timestamp_seconds',
    "The time of the last successful and the last failed fetch of an issuer's keys.",
    'result',
  );
  const keySets = gauge('key_set_info', "The hash of an issuer's last fetched key set.", 'hash');
  /** The hash of each observed issuer's key set; empty until a fetch succeeds. */
  const hashes = new Map<string, string>();

  return {
    observe(issuerUrl, keySet, atMs) {
      const labels = labelsOf(issuerUrl);
      times.set({ ...labels, result: keySet === undefined ? 'failure' : 'success' }, Math.floor(atMs / 1_000));

      const lastHash = hashes.get(issuerUrl) ?? '';
      const hash = keySet === undefined ? lastHash : hashOf(keySet);
      hashes.set(issuerUrl, hash);
      if (hash === lastHash) return;
      keySets.remove({ ...labels, hash: lastHash });
      keySets.set({ ...labels, hash }, 1);
    },

    retain(issuerUrls) {
      for (const [issuerUrl, hash] of hashes) {
        if (issuerUrls.includes(issuerUrl)) continue;
        const labels = labelsOf(issuerUrl);
        for (const result of ['success', 'failure']) times.remove({ ...labels, result });
        keySets.remove({ ...labels, hash });
        hashes.delete(issuerUrl);
      }
    },
  };
}
