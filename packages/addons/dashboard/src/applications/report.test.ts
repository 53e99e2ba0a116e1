import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { backupAnnotations, encodeTraffic, releaseRecordLabel, resourceTypes, siteTraffic, statusErrors } from '@flotilla/api';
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
  persistentvolumeclaims: [claim('old'), claim('new'), claim('lost'), claim('cache', { [backupAnnotations.copy]: 'never' })],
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
      ['lost', [], 2 ** 30, 'gone'],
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

/** An administrator of a cluster with these objects. */
function userOf(stored: Readonly<Record<string, readonly { readonly metadata: { readonly name: string } }[]>>) {
  const reads: string[] = [];
  const client = {
    clock: Object.assign(Object.create(testClock), { wallMs: () => Date.parse('2026-01-02T00:00:00Z') }),
    transport: { server: 'https://127.0.0.1:6443' },
    request: async ({ path }: { readonly path: string }) => ({ items: stored[path.split('/').at(-1) ?? ''] ?? [] }),
    resource: ({ plural }: { readonly plural: string }) => ({
      async list() {
        reads.push(plural);
        return { items: stored[plural] ?? [] };
      },
      async get(name: string) {
        reads.push(plural);
        return stored[plural]?.find(({ metadata }) => metadata.name === name) ?? Promise.reject(statusErrors.notFoundPath());
      },
    }),
  } as unknown as ApiClient;
  const summary = async () => (await applicationList(client, undefined, options)).applications[0];
  return { client, reads, summary };
}

/** As 0.10 stores it. */
function record(number: number, result: string, replicas: Readonly<Record<string, number>>, created: readonly string[] = []) {
  const entries = Object.entries(replicas).map(([name, count]) => {
    const content = member(name, 'shop', {
      ...idle,
      replicas: count,
      template: { spec: { containers: [{ image: `app:${count}` }] } },
    });
    return { type: resourceTypes.deployments, namespace: 'site', name, content };
  });
  const lists = { images: [], answered: [], kept: [], created: created.map((name) => `Deployment.apps site/${name}`) };
  const fields = { format: 1, origin: 'release', time: backupTime, imageSources: {}, objects: entries, ...lists };
  const name = `flotilla-release.shop.${number}`;
  const marks = { labels: { [releaseRecordLabel]: 'shop' }, annotations: { 'flotilla.local/release-result': result } };
  return {
    metadata: { namespace: 'site', name, uid: name, resourceVersion: result, ...marks },
    data: { record: gzipSync(JSON.stringify(fields)).toString('base64'), parts: '' },
  };
}

const web = member('web', 'shop', idle);

test("an object in another namespace does not count for an application's health", async () => {
  const failing = member('copy', 'shop', { containers: [{ name: 'main', image: 'app:1' }] });
  const healthWith = async (namespace: string) => {
    const pod = { ...failing, metadata: { ...failing.metadata, namespace }, status: { phase: 'Failed', reason: 'Evicted' } };
    const { health, pods } = (await userOf({ deployments: [web], pods: [pod] }).summary()) ?? {};
    return [health, pods?.wanted];
  };
  assert.deepEqual(await healthWith('staging'), ['stopped', 0]);
  assert.deepEqual(await healthWith('site'), ['failing', 1]);
});

test('an application fails without a workload of the release that is in place', async () => {
  const summaryWith = (...secrets: ReturnType<typeof record>[]) => userOf({ deployments: [web], secrets }).summary();
  const good = record(1, 'good', { web: 0, worker: 0 });
  assert.match((await summaryWith(good))?.cause ?? '', /deleted since: deployment\/worker\./);
  assert.equal((await summaryWith(good, record(2, 'undone', { web: 0 })))?.health, 'failing');
  for (const result of ['good', 'unfinished'])
    assert.equal((await summaryWith(good, record(2, result, { web: 0 })))?.health, 'stopped');
  assert.equal((await summaryWith({ ...good, data: { record: 'AAAA', parts: '' } }))?.health, 'unknown');
});

test('a release is compared with the last that succeeded, and has created only what it says', async () => {
  for (const result of ['failed', 'unfinished']) {
    const secrets = [
      record(1, 'good', { web: 1, old: 0 }, ['web']),
      record(2, result, { web: 2, old: 0 }),
      record(3, 'good', { web: 2, old: 0 }),
    ];
    const { releases } = await applicationReport(userOf({ secrets }).client, shop, options);
    assert.deepEqual(
      releases.map(({ changes }) => changes?.map(({ action, object }) => `${action} ${object}`)),
      [['update deployment/web'], ['update deployment/web'], ['create deployment/web', 'add deployment/old']],
    );
  }
});

test('a page reads the records again only when they have changed', async () => {
  const secrets = [record(1, 'unfinished', { web: 0 })];
  const { client, reads } = userOf({ deployments: [web], secrets });
  const poll = async () => {
    reads.length = 0;
    const { releases } = await applicationReport(client, shop, options);
    return [releases[0]?.result, reads.includes('secrets')];
  };
  assert.deepEqual(await poll(), ['unfinished', true]);
  secrets[0] = record(1, 'good', { web: 0 });
  assert.deepEqual(await poll(), ['good', true]);
  assert.deepEqual(await poll(), ['good', false]);
});
