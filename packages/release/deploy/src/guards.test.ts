// @test tier=all process=own

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { KubernetesObject } from '@flotilla/api';
import { systemClock } from '@flotilla/process';
import { fieldAt, withAnnotation, withField } from '@flotilla/records';
import {
  claim,
  job,
  manifest,
  ok,
  onClaim,
  service,
  useCluster,
  volumeFor,
  type WorkloadOptions,
  web,
  workload,
} from './testing/releases.ts';

const { cluster, newNamespace } = useCluster();
const shop = { app: 'shop', prunes: true, hasNewWorkloads: true };

const renamed = (objects: readonly KubernetesObject[], from: string, to: string): KubernetesObject[] =>
  JSON.parse(JSON.stringify(objects).replaceAll(`"${from}"`, `"${to}"`));
const policy = (name: string, peers: readonly string[]) =>
  manifest('networking.k8s.io/v1', 'NetworkPolicy', name, {
    spec: {
      podSelector: { matchLabels: { app: name } },
      ingress: [{ from: [{ podSelector: { matchExpressions: [{ key: 'app', operator: 'In', values: peers }] } }] }],
    },
  });
const peersIn = (object: unknown) =>
  [...JSON.stringify(fieldAt(object, 'spec')).matchAll(/"values":\[(.*?)\]/g)]
    .map(([, list]) => list?.replaceAll('"', ''))
    .join();

describe('what a release guards', { concurrency: true }, () => {
  test('a renamed claim or StatefulSet needs consent, and a further claim does not', async () => {
    const app = await newNamespace();
    await cluster().apply(['data', 'data-queue-0', 'data-broker-0'].map((name) => volumeFor(app.namespace, name)));
    const onDeployment = [claim(), workload('Deployment', 'db', onClaim())];
    await ok(app.deploy(onDeployment, shop));
    const refusal = await app.deploy(renamed(onDeployment, 'data', 'rows'), shop);
    assert.match(refusal, /^threw.*stop using its data in data, and start empty in rows.*--new-claims/s);

    const container = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
    const set = workload('StatefulSet', 'queue', { container, spec: { volumeClaimTemplates: [claim()] } });
    await ok(app.deploy([...onDeployment, set], shop));
    const next = [...onDeployment, ...renamed([set], 'queue', 'broker')];
    assert.match(await app.deploy(next, shop), /^threw.*data in data-queue-0, and start empty in data-broker-0/s);
    await ok(app.deploy(next, { ...shop, hasNewClaims: true }));
  });

  test('a move from manifests to a Compose project needs consent too', async () => {
    const app = await newNamespace();
    await cluster().apply(['data', 'rows', 'more'].map((name) => volumeFor(app.namespace, name)));
    await ok(app.deploy([claim(), workload('Deployment', 'db', onClaim())], shop));
    const label = ['spec', 'template', 'metadata', 'labels', 'flotilla.local/service'];
    const project = renamed([claim(), withField(workload('Deployment', 'db', onClaim()), label, 'db')], 'data', 'rows');
    assert.match(await app.deploy(project, shop), /^threw.*start empty in rows.*--mount VOLUME=claim:CLAIM.*--new-claims/s);

    await ok(app.deploy(project, { ...shop, hasNewClaims: true }));
    await ok(app.deploy(renamed(project, 'rows', 'more'), shop));
  });

  test('files of another repository need consent once', async () => {
    const app = await newNamespace();
    const from = (remote: string) => ({
      ...shop,
      repository: { commit: 'abcdef123456', remotes: [remote], hasCommit: async () => false },
    });
    await ok(app.deploy([web()], from('shop')));
    assert.match(await app.deploy([web({ version: 'v2' })], from('blog')), /^threw.*another Git repository.*--new-repository/s);
    assert.equal(await app.image(), 'app:v1');

    await ok(app.deploy([web()], { ...from('blog'), hasNewRepository: true }));
    await ok(app.deploy([web({ version: 'v2' })], from('blog')));
  });

  test('a failure leaves a new workload running on a claim that existed, and removes one on a new claim', async () => {
    const app = await newNamespace();
    await cluster().apply(['data', 'rows'].map((name) => volumeFor(app.namespace, name)));
    await ok(app.deploy([claim(), policy('web', ['web']), web()], shop));
    const onNewClaim = renamed([claim(), workload('Deployment', 'cache', onClaim())], 'data', 'rows');
    const database = [policy('db', ['web']), service('db'), workload('Deployment', 'db', onClaim())];
    const files = [claim(), policy('web', ['db']), ...database, ...onNewClaim, web(), job('exits')];

    assert.match(await app.deploy(files, shop), /^failed.*deployment\/db keeps running/s);
    assert.equal(await app.names('deployments', 'services', 'networkpolicies'), 'db web db db web');
    assert.equal(peersIn(await app.request('GET', 'networkpolicies/web')), 'web,db');

    await ok(app.rollBack());
    assert.equal(await app.names('deployments', 'services', 'networkpolicies'), 'web web');
    assert.equal(peersIn(await app.request('GET', 'networkpolicies/web')), 'web');
  });

  test('a renamed workload keeps its access and the names that it uses until it is removed', async () => {
    const app = await newNamespace();
    const files = (name: string) => [
      policy('db', ['db', name]),
      withAnnotation(service('db'), 'flotilla.local/aliases', `for-${name}`),
      workload('Deployment', 'db'),
      workload('Deployment', name),
    ];
    const access = async () => [
      peersIn(await app.request('GET', 'networkpolicies/db')),
      (await app.request('GET', 'services/db')).metadata.annotations?.['flotilla.local/aliases'],
    ];
    await ok(app.deploy(files('web'), shop));

    let meanwhile: Promise<unknown> | undefined;
    await ok(
      app.deploy(files('www'), { ...shop, onLine: (line) => (meanwhile ??= /www is ready/.test(line) ? access() : undefined) }),
    );
    assert.deepEqual(
      [await meanwhile, await access()],
      [
        ['db,www,web', 'for-www,for-web'],
        ['db,www', 'for-www'],
      ],
    );
    assert.match(await app.deploy(files('www'), shop), /Nothing to change/);
  });

  test('a service stays in a shared network until its earlier pods are gone', async () => {
    const app = await newNamespace();
    const key = 'flotilla.local/network-names';
    const files = (name: string) => [
      withAnnotation(policy('db', ['db']), key, `{"shop/${name}":[]}`),
      workload('Deployment', name),
    ];
    const networks = async () => (await app.request('GET', 'networkpolicies/db')).metadata.annotations?.[key];
    await ok(app.deploy(files('web'), shop));

    let meanwhile: Promise<unknown> | undefined;
    const onLine = (line: string) => (meanwhile ??= /www is ready/.test(line) ? networks() : undefined);
    await ok(app.deploy(files('www'), { ...shop, onLine }));
    assert.deepEqual([await meanwhile, await networks()], ['{"shop/web":[],"shop/www":[]}', '{"shop/www":[]}']);
  });

  test('a Service or a policy that has left the files stays while the pods drain', async () => {
    for (const leftover of [service('old'), policy('old', ['web'])]) {
      const app = await newNamespace();
      await ok(
        app.deploy([leftover, withField(web(), ['spec', 'template', 'metadata', 'finalizers'], ['test.local/drain'])], shop),
      );
      const [old] = await app.list('pods');

      // The old pod is gone after more requests than a release would make without waiting for it.
      let requestsLeft = Number.POSITIVE_INFINITY;
      let drained: Promise<unknown> | undefined;
      const drain = () => app.request('PATCH', `pods/${old?.metadata.name}`, { metadata: { finalizers: null } });
      const onRequest = (method: string) => (drained ??= method === 'GET' && --requestsLeft < 0 ? drain() : undefined);
      const onLine = (line: string) => {
        if (/web is ready/.test(line)) requestsLeft = 5;
        if (/old removed/.test(line)) assert.ok(drained);
      };
      assert.match(await ok(app.deploy([web({ version: 'v2' })], { ...shop, onLine, onRequest })), /old removed/);
      await drained;
    }
  });

  test('a Compose service that was alone on the only node returns to rolling updates, also by a rollback', async () => {
    const app = await newNamespace();
    const term = { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/hostname' };
    const pod = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
    const files = (options: WorkloadOptions) => [
      withField(web(options), ['spec', 'template', 'metadata', 'labels', 'flotilla.local/service'], 'web'),
    ];
    const alone = files({ pod, spec: { strategy: { type: 'Recreate' } } });
    const rolling = files({ version: 'v2', spec: { strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0 } } } });

    for (const next of [() => app.deploy(rolling, shop), () => app.rollBack()]) {
      await ok(app.deploy(alone, shop));
      assert.match(await app.deploy(rolling, { ...shop, isDryRun: true }), /stops before it starts again/);
      await ok(next());
      assert.match(await app.deploy(rolling, shop), /Nothing to change/);
    }
  });

  test('a plan reads no object twice', async () => {
    const app = await newNamespace();
    const files = (count: number) => Array.from({ length: count }, (_, index) => manifest('v1', 'ConfigMap', `map-${index}`));
    const readsFor = async (count: number) => {
      await ok(app.deploy(files(count), shop));
      let reads = 0;
      // The clock stands still, so that a slow machine does not make the survey too old.
      const clock = { ...systemClock, monotonicMs: () => 0 };
      const onRequest = (method: string) => (reads += method === 'GET' ? 1 : 0);
      await ok(app.deploy(files(count), { ...shop, isDryRun: true, clock, onRequest }));
      return reads;
    };
    const few = await readsFor(1);
    assert.equal((await readsFor(11)) - few, 10);
  });

  test('an edit that is not sent is named, and not called nothing to change', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web()], shop));
    assert.match(
      await app.deploy([web()], { ...shop, unsent: ['./site'] }),
      /^ok\nNo object in namespace \S+ changes.\nNot sent: .\/site/,
    );
  });

  test("a rollback that keeps the secrets returns a Compose service's files, unless it keeps all", async () => {
    const app = await newNamespace();
    const paths = { conf: '/etc/site.conf', token: '/run/secrets/token', key: '/etc/tls.key' };
    const names = Object.keys(paths);
    const container = {
      volumeMounts: Object.entries(paths).map(([subPath, mountPath]) => ({ name: 'files', mountPath, subPath })),
    };
    const pod = { volumes: [{ name: 'files', secret: { secretName: 'app', items: names.map((key) => ({ key, path: key })) } }] };
    const files = (value: string) => [
      withAnnotation(
        manifest('v1', 'Secret', 'app', { stringData: Object.fromEntries(names.map((key) => [key, value])) }),
        'flotilla.local/secret-keys',
        'key',
      ),
      withField(web({ container, pod }), ['spec', 'template', 'metadata', 'annotations', 'flotilla.local/compose'], '{}'),
    ];
    for (const value of ['first', 'second']) await ok(app.deploy(files(value), shop));
    assert.match(await app.rollBack(), /^threw.*secret\/app: \/etc\/site.conf, key, token\n.*--secrets=keep-all/s);

    assert.match(await ok(app.rollBack('1', { secrets: 'keep-all' })), /Files that stay as they are: \/etc\/site.conf,/);
    assert.deepEqual(await app.secretData(), { conf: 'second', token: 'second', key: 'second' });

    const pods = await app.pods('web');
    assert.match(await ok(app.rollBack('1', { secrets: 'keep' })), /Files that go back: \/etc\/site.conf,/);
    assert.deepEqual(await app.secretData(), { conf: 'first', token: 'second', key: 'second' });
    assert.notDeepEqual(await app.pods('web'), pods);
  });

  test('a rollback stops at a mounted file that its service has changed, and a removal keeps only such a claim', async () => {
    const app = await newNamespace();
    const ofFile = (name: string) => renamed([withAnnotation(claim(), 'flotilla.local/mounted-file', './a')], 'data', name);
    const files = (version: string) => [
      ...['written', 'unwritten'].flatMap(ofFile),
      manifest('v1', 'Secret', 'app', { stringData: { 'mount-a': JSON.stringify({ id: version, writable: { version } }) } }),
      web(),
    ];
    for (const version of ['v1', 'v2']) await ok(app.deploy(files(version), shop));
    assert.doesNotMatch(await app.rollBack('1'), /a service has changed/);

    const annotations = { 'flotilla.local/written-versions': 'v2' };
    await app.request('PATCH', 'persistentvolumeclaims/written', { metadata: { annotations } });
    assert.match(await app.rollBack('1'), /^threw.*a service has changed mount-a, which would go back/s);
    await ok(app.rollBack('1', { secrets: 'restore' }));

    assert.match(
      await ok(app.remove('shop')),
      /remove +persistentvolumeclaim\/unwritten\n +keep +persistentvolumeclaim\/written/,
    );
  });
});
