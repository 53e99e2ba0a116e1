import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupAnnotations, encodeTraffic, siteTraffic, statusErrors } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { testClock } from '@flotilla/client/testing';
import { applicationList, applicationReport } from './report.ts';

const shop = { namespace: 'site', name: 'shop' };
const options = { signal: new AbortController().signal, openPorts: new Set<string>() };

function member(name: string, application: string, spec: object = {}, annotations = {}) {
  const marks = { 'flotilla.local/application': `site/${application}`, ...annotations };
  return {
    metadata: { namespace: 'site', name, uid: name, creationTimestamp: '2026-01-01T00:00:00Z', annotations: marks },
    spec,
  };
}

function trafficEvent(kind: string, name: string, latencies: readonly number[]) {
  const periods = [60, 100, 120].map((start) => ({ start, requests: 10, errors: 1, strayErrors: 1, latencies }));
  const annotations = { [siteTraffic.annotation]: encodeTraffic({ periods, failingAddresses: [] }) };
  return { metadata: { namespace: 'site', annotations }, reason: siteTraffic.reason, involvedObject: { kind, name, uid: name } };
}

const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'old' } }];
const idle = { replicas: 0, selector: {}, template: { spec: { containers: [{ name: 'main', image: 'app:1' }], volumes } } };
const claim = (name: string, annotations = {}) =>
  member(name, 'shop', { volumeName: name, resources: { requests: { storage: '1Gi' } } }, annotations);
const volume = (name: string, day: number) => ({ metadata: { name, creationTimestamp: `2026-01-0${day}T00:00:00Z` }, spec: {} });
const backupTime = '2026-01-02T00:00:00Z';

const objects: Readonly<Record<string, readonly object[]>> = {
  deployments: [member('web', 'shop', idle), member('posts', 'blog', idle)],
  ingresses: [member('front', 'shop'), member('quiet', 'shop'), member('posts', 'blog')],
  events: [
    trafficEvent('Ingress', 'front', [10]),
    trafficEvent('Ingress', 'front', [0, 0, 8]),
    trafficEvent('HTTPRoute', 'api', [10]),
  ],
  persistentvolumeclaims: [claim('old'), claim('new'), claim('cache', { [backupAnnotations.copy]: 'never' })],
  persistentvolumes: [volume('old', 1), volume('new', 3), volume('cache', 1)],
  configmaps: [
    { metadata: { namespace: 'kube-system', name: 'backup', annotations: { [backupAnnotations.lastSuccess]: backupTime } } },
  ],
};

function userWithout(forbidden: RegExp): ApiClient {
  async function list(plural: string) {
    if (forbidden.test(plural)) throw statusErrors.forbidden(undefined, '', plural);
    return { items: objects[plural] ?? [] };
  }
  return {
    clock: Object.assign(Object.create(testClock), { wallMs: () => 200_000 }),
    transport: { server: 'https://127.0.0.1:6443' },
    request: ({ path }: { readonly path: string }) => list(path.split('/').at(-1) ?? ''),
    resource: ({ plural }: { readonly plural: string }) => ({ list: () => list(plural), get: () => list(plural) }),
  } as unknown as ApiClient;
}

const reportFor = (forbidden: RegExp) => applicationReport(userWithout(forbidden), shop, options);

test("a site's figures add up by minute over all gateways, and a site without any has none", async () => {
  const { sites, services, unreadSites, summary } = await reportFor(/secrets/);
  assert.deepEqual(
    [...services, ...sites, ...unreadSites].map(({ name }) => name),
    ['web', 'front', 'quiet'],
  );
  assert.deepEqual(sites[0]?.traffic?.total, { requests: 60, errors: 6, medianSeconds: 0.005, p95Seconds: null });
  assert.deepEqual(
    sites[0].traffic.minutes.map(({ atMs, requests }) => `${atMs} ${requests}`),
    ['60000 40', '120000 20'],
  );
  assert.deepEqual([sites[1]?.traffic, summary?.errorShare], [undefined, '10%']);
});

test('a user who may not list routes gets their figures apart', async () => {
  const { unreadSites } = await reportFor(/secrets|routes/);
  assert.deepEqual(
    unreadSites.map(({ name, traffic }) => `${name} ${traffic?.total.requests}`),
    ['api 30'],
  );
});

test('a volume has a backup only if it is older than that, and not excluded', async () => {
  assert.deepEqual(
    (await reportFor(/secrets/)).volumes.map(({ name, users, sizeBytes, backup }) => [name, users, sizeBytes, backup]),
    [
      ['old', ['web'], 2 ** 30, { time: backupTime }],
      ['new', [], 2 ** 30, 'none'],
      ['cache', [], 2 ** 30, 'excluded'],
    ],
  );
  assert.equal((await reportFor(/secrets|configmaps/)).volumes[0]?.backup, 'unknown');
});

test('what is hidden is not reported as absent', async () => {
  const { isTrafficHidden, areRecordsHidden, skipped } = await reportFor(/secrets|events|httproutes|cronjobs/);
  assert.deepEqual([isTrafficHidden, areRecordsHidden], [true, true]);
  for (const plural of ['httproutes', 'cronjobs']) assert.match(skipped.join(), new RegExp(plural));

  const nothing = await applicationList(userWithout(/./), undefined, options);
  assert.deepEqual([nothing.applications, nothing.isHidden], [[], true]);
  const { applications, isHidden } = await applicationList(userWithout(/secrets/), 'site', options);
  assert.deepEqual([applications.map(({ name }) => name), isHidden], [['blog', 'shop'], false]);
});
