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

/** Returns an observer for one issuer. The issuers of all configuration reloads share the metrics. */
export function jwksMetrics({ registry }: Metrics): JwksObserver {
  const gauge = (suffix: string, help: string, label: string) => {
    const name = `${prefix}_${suffix}`;
    const known = registry.getSingleMetric(name) as Gauge | undefined; // safe cast: only this function registers the name
    return known ?? new Gauge({ name, help, labelNames: ['jwt_issuer_hash', 'apiserver_id_hash', label], registers: [registry] });
  };
  const times = gauge(
    'timestamp_seconds',
    "The time of the last successful and the last failed fetch of an issuer's keys.",
    'result',
  );
  const keySets = gauge('key_set_info', "The hash of an issuer's last fetched key set.", 'hash');
  let lastHash: string | undefined;
  return (issuerUrl, keySet, atMs) => {
    const labels = { jwt_issuer_hash: hashOf(issuerUrl), apiserver_id_hash: hashOf(hostname()) };
    times.set({ ...labels, result: keySet === undefined ? 'failure' : 'success' }, Math.floor(atMs / 1_000));
    if (keySet === undefined) return;
    if (lastHash !== undefined) keySets.remove({ ...labels, hash: lastHash });
    lastHash = hashOf(keySet);
    keySets.set({ ...labels, hash: lastHash }, 1);
  };
}
