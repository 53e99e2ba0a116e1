// @test tier=all process=own

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Deployment, Pod, Service } from '@flotilla/api';
import { eventually, isolatedNetwork, requires } from '@flotilla/testing';
import {
  accountWith,
  claim,
  interruptAt,
  job,
  manifest,
  ok,
  onClaim,
  type Releases,
  readsSecret,
  secret,
  service,
  stuck,
  useCluster,
  volumeFor,
  web,
  workload,
} from './testing/releases.ts';

const { cluster, newNamespace } = useCluster();
const shop = { app: 'shop' };
const reader = (version: string, container = {}) => web({ version, container: { ...readsSecret, ...container } });

function nightly(schedule: string) {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'tool' }] } };
  return manifest('batch/v1', 'CronJob', 'nightly', { spec: { schedule, jobTemplate: { spec: { template } } } });
}

describe('a failed release', { concurrency: true }, () => {
  test('puts back Secrets, Services, CronJobs and workloads, removes what it has created, and leaves claims', async () => {
    const app = await newNamespace();
    const good = [
      secret({ A: 'first' }),
      service('web'),
      nightly('0 3 1 1 *'),
      reader('v1', { env: [{ name: 'OLD', value: '1' }] }),
    ];
    await ok(app.deploy(good, shop));
    await app.request('PATCH', 'secrets/app', { stringData: { A: 'rotated' } });
    const pods = await app.pods('web');

    const added = [claim(), workload('Deployment', 'worker'), manifest('v1', 'ConfigMap', 'new')];
    const changed = [secret({ A: 'second', B: 'new' }), service('web', 'web', { ports: [{ port: 81 }] }), nightly('0 4 1 1 *')];
    const output = await app.deploy([job('done'), ...changed, ...added, web(stuck)], shop);
    assert.match(
      output,
      /^failed.*Error: deployment\/web failed.*Putting back.*\nPut back: +secret\/app, service\/web, cronjob\/nightly, deployment\/web\nRemoved again: +deployment\/worker, configmap\/new\n/s,
    );
    assert.match(output, /\nStays changed: +persistentvolumeclaim\/data, whatever job\/migrate did$/);

    assert.deepEqual([await app.pods('web'), await app.secretData()], [pods, { A: 'rotated' }]);
    assert.equal((await app.request<Service>('GET', 'services/web')).spec.ports?.[0]?.port, 80);
    assert.match(JSON.stringify(await app.request('GET', 'cronjobs/nightly')), /"schedule":"0 3/);
    assert.equal(await app.names('deployments', 'configmaps', 'persistentvolumeclaims'), 'web data');
    assert.deepEqual(await app.records(), ['1 good', '2 undone']);

    assert.match(await app.rollBack(), /^ok\nNothing to change.*Release 2 failed, and is put back/s);
    await ok(app.deploy([secret({ A: 'first' }), service('web'), nightly('0 3 1 1 *'), reader('v3')], { ...shop, prunes: true }));
    assert.doesNotMatch(JSON.stringify((await app.request<Deployment>('GET', 'deployments/web')).spec), /OLD/);
  });

  test('goes back to the last good release, and not to one that was interrupted or kept', async () => {
    const app = await newNamespace();
    await ok(app.deploy([secret({ A: '1' }), reader('v1')]));
    assert.match(
      await app.deploy([secret({ A: '2' }), reader('v2')], interruptAt(/^secret\/app updated/)),
      /^threw.*nothing was put back/s,
    );
    assert.deepEqual(await app.secretData(), { A: '2' });
    assert.match(
      await app.deploy([secret({ A: '3' }), web(stuck)], { keepsFailed: true }),
      /^failed.*To go back: +flotilla deploy -n \S+ --app deployment.web --rollback/s,
    );
    assert.equal(await app.image(), 'app:stuck');
    const debugged = web({ version: 'stuck', container: { env: [{ name: 'DEBUG', value: '1' }] } }) as Deployment;
    await app.request('PATCH', 'deployments/web', { spec: debugged.spec });

    assert.match(await app.deploy([web({ ...stuck, version: 'v4' })]), /^failed.*Put back: +secret\/app, deployment\/web/s);
    assert.deepEqual([await app.image(), await app.secretData()], ['app:v1', { A: '1' }]);
  });

  for (const way of ['a rollback', 'the next failure'])
    test(`has its values in an earlier pod that starts meanwhile, so ${way} replaces that pod`, async () => {
      const app = await newNamespace();
      await ok(app.deploy([secret({ A: '1' }), reader('v1')]));
      const broken = [secret({ A: '2' }), reader('stuck', stuck.container)];
      assert.match(await app.deploy(broken, { keepsFailed: true }), /^failed/);

      // A container's start has whole seconds.
      await sleep(1_000);
      const earlierPods = 'pods?labelSelector=version=v1';
      await app.request('DELETE', earlierPods);
      const { metadata } = await eventually('the earlier version runs again', async () => {
        const [pod] = (await app.list(earlierPods)) as readonly Pod[];
        assert.ok(pod?.status?.phase === 'Running' && pod.metadata.deletionTimestamp === undefined);
        return pod;
      });

      assert.match(await (way === 'a rollback' ? app.rollBack() : app.deploy(broken)), /^ok|\nPut back: +secret\/app/);
      const pods = await app.pods('web');
      assert.deepEqual([pods.length, pods.includes(metadata.uid)], [1, false]);
      assert.deepEqual([await app.image(), await app.secretData()], ['app:v1', { A: '1' }]);
    });

  test('keeps a workload that has started on its claim, with its configuration, until a rollback asks for it', async () => {
    const app = await newNamespace();
    await cluster().apply([volumeFor(app.namespace)]);
    const db = (version: string, container = {}) =>
      workload('Deployment', 'db', onClaim({ version, container: { ...readsSecret, ...container } }));
    assert.match(await ok(app.deploy([claim(), secret({ A: '1' }), db('v1'), web()])), /deployment\/db is ready/);

    // Its container cannot have started.
    assert.match(
      await app.deploy([claim(), secret({ A: '2' }), db('v2', stuck.container), web()]),
      /^failed.*stops before it starts again.*Put back: +secret\/app, deployment\/db$/s,
    );

    const migration = workload('Job', 'migrate', { version: 'exits' });
    const output = await app.deploy([claim(), secret({ A: '3' }), db('v3'), web({ version: 'v2' }), migration]);
    assert.match(output, /^failed.*Put back: +deployment\/web\n.*deployment\/db keeps running.*--rollback$/s);
    assert.deepEqual(
      [await app.image('deployments/db'), await app.secretData(), await app.image()],
      ['app:v3', { A: '3' }, 'app:v1'],
    );

    assert.match(await app.deploy([claim(), secret({ A: '3' }), db('v4', stuck.container), web()]), /^failed.*--rollback$/s);
    assert.equal(await app.image('deployments/db'), 'app:v3');

    await ok(app.rollBack());
    assert.deepEqual([await app.image('deployments/db'), await app.secretData()], ['app:v1', { A: '1' }]);
  });

  test('keeps a password that was rotated after an interrupted release, and does not take that release for a good one', async () => {
    const app = await newNamespace();
    const envFrom = [...readsSecret.envFrom, { configMapRef: { name: 'settings' } }];
    const files = (A: string, container = {}) => [
      secret({ A, B: A }),
      manifest('v1', 'ConfigMap', 'settings', { data: { A } }),
      reader('v1', { envFrom, ...container }),
    ];
    await ok(app.deploy(files('1')));
    await app.deploy(files('2'), interruptAt(/^configmap\/settings updated/));
    await app.request('PATCH', 'secrets/app', { stringData: { A: 'rotated' } });

    assert.match(await app.deploy(files('3', stuck.container)), /^failed/);
    assert.deepEqual(
      [await app.secretData(), await app.records()],
      [{ A: 'rotated', B: '1' }, ['1 good', '2 unfinished', '3 undone']],
    );
  });

  test('goes back to what it found, even if that was not ready', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web()]));
    cluster().setPodFate({ namespace: app.namespace, labels: { version: 'by-hand' } }, 'unready');
    await app.request('PATCH', 'deployments/web', { spec: (web({ version: 'by-hand' }) as Deployment).spec });
    assert.match(await app.deploy([web(stuck)], { timeoutMs: 3_000 }), /^failed/);
    assert.equal(await app.image(), 'app:by-hand');
  });

  test('frees a StatefulSet whose new pod never became ready', async () => {
    const app = await newNamespace();
    await ok(app.deploy([workload('StatefulSet', 'db')]));
    assert.match(
      await app.deploy([workload('StatefulSet', 'db', stuck)]),
      /^failed.*pod\/db-0 deleted.*is ready.*Put back: +statefulset\/db$/s,
    );
  });

  test('stays if it is the first, and its correction replaces the pod that blocks a StatefulSet', async () => {
    const app = await newNamespace();
    for (const version of ['v1', 'v2'])
      assert.match(
        await app.deploy([workload('StatefulSet', 'db', { ...stuck, version })]),
        /^failed.*there is nothing to go back to/s,
      );
    assert.match(await app.rollBack(), /^threw.*no earlier good release/s);
    await ok(app.deploy([workload('StatefulSet', 'db')]));
  });

  test('is one whose site gives a server error, if that answered before', requires(isolatedNetwork), async (t) => {
    const app = await newNamespace();
    const server = createServer(async (_, response) =>
      response.writeHead((await app.image()) === 'app:broken' ? 500 : 200).end(),
    );
    await once(server.listen(30_999, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const site = (version: string) => [
      web({ version, container: { ports: [{ containerPort: 80 }] } }),
      service('web', 'web', { type: 'NodePort', ports: [{ port: 80, nodePort: 30_999 }] }),
    ];

    assert.match(await app.deploy(site('broken')), /^ok.*Warning: http:\/\/127.0.0.1:30999\/ answers with status 500/s);
    assert.doesNotMatch(await ok(app.deploy(site('v1'))), /Warning|Not checked/);
    assert.match(await app.deploy(site('broken')), /^failed.*answered before this release, and now gives status 500/s);
    assert.equal(await app.image(), 'app:v1');
    const parked = workload('Deployment', 'worker', { spec: { replicas: 0 } });
    assert.match(await app.deploy([...site('broken').slice(0, 1), parked]), /^failed.*now gives status 500/s);

    server.close();
    assert.match(await app.deploy(site('broken')), /^ok.*Not checked: whether http:\S+ answers/s);
  });

  test('is a first one whose site gives only server errors, and it keeps running', requires(isolatedNetwork), async (t) => {
    const app = await newNamespace();
    let status = 500;
    const server = createServer((_, response) => response.writeHead(status).end());
    await once(server.listen(30_997, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const files = [
      web({ container: { ports: [{ containerPort: 80 }], readinessProbe: undefined } }),
      service('web', 'web', { type: 'NodePort', ports: [{ port: 80, nodePort: 30_997 }] }),
    ];

    assert.match(await app.deploy(files, { timeoutMs: 10_000 }), /^failed.*only server errors for 10s.*nothing to go back to/s);
    assert.equal((await app.pods('web')).length, 1);
    const onLine = (line: string) => {
      if (line.includes('waiting for an answer')) status = 200;
    };
    assert.match(await app.deploy(files, { onLine }), /^ok.*waiting for an answer[^\n]*\n+Released in \d+s.\nhttp/s);
  });

  test('is one whose site hangs, if that answered before', requires(isolatedNetwork), async (t) => {
    const app = await newNamespace();
    const server = createServer(async (_, response) => (await app.image()) === 'app:hangs' || response.end());
    await once(server.listen(30_998, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const published = service('web', 'web', { type: 'NodePort', ports: [{ port: 80, nodePort: 30_998 }] });

    await ok(app.deploy([web({ container: { ports: [{ containerPort: 80 }] } }), published]));
    assert.match(await app.deploy([web({ version: 'hangs' })]), /^failed.*now gives no response.*Put back/s);
  });

  for (const [what, patch] of Object.entries({
    'was paused': { paused: true },
    'was scaled to zero': { replicas: 0 },
    'was rolled back': (web() as Deployment).spec ?? {},
  })) {
    test(`is one whose workload ${what} by someone else`, async () => {
      const app = await newNamespace();
      await ok(app.deploy([web()]));
      cluster().setPodFate({ namespace: app.namespace, labels: { version: 'slow' } }, 'unready');
      const release = app.deploy([web({ version: 'slow' })]);
      await eventually(async () => (await app.image()) === 'app:slow');
      await app.request('PATCH', 'deployments/web', { spec: patch });
      assert.match(await release, new RegExp(`^failed.*deployment/web ${what} by someone else`, 's'));
    });
  }
});

describe('a rollback', { concurrency: true }, () => {
  test('returns the whole application, runs no Job, and skips a withdrawn release unless it is named', async () => {
    const app = await newNamespace();
    const settings = (A: string) => manifest('v1', 'ConfigMap', 'settings', { data: { A } });
    await ok(app.deploy([job('done'), settings('1'), web(), nightly('0 3 1 1 *')], shop));
    await ok(app.deploy([job('done'), settings('2'), web({ version: 'v2' })], { ...shop, prunes: true }));
    await ok(app.deploy([job('done2'), settings('3'), web({ version: 'v3' }), workload('Deployment', 'worker')], shop));
    const migration = await app.pods('migrate');

    assert.match(
      await app.rollBack(),
      /^ok\nPlan for the return of shop to release 2.*remove +deployment\/worker.*Rolled back in/s,
    );
    assert.deepEqual([await app.image(), await app.names('deployments', 'cronjobs')], ['app:v2', 'web']);
    await ok(app.rollBack());
    assert.deepEqual([await app.image(), await app.names('deployments', 'cronjobs')], ['app:v1', 'web nightly']);
    assert.match(JSON.stringify(await app.request('GET', 'configmaps/settings')), /"data":\{"A":"1"\}/);
    assert.match(await app.rollBack(), /^threw.*no earlier good release/s);

    await ok(app.rollBack('3'));
    assert.deepEqual(
      [await app.image(), await app.names('deployments', 'cronjobs'), await app.pods('migrate')],
      ['app:v3', 'web worker', migration],
    );
    assert.deepEqual(await app.records(), [
      '1 good',
      '2 withdrawn',
      '3 withdrawn',
      '4 withdrawn rollback 2',
      '5 good rollback 1',
      '6 good rollback 3',
    ]);
  });

  test('continues after an interruption, and is not misled by a restart or by scaling', async () => {
    const app = await newNamespace();
    const files = (version: string) => [manifest('v1', 'ConfigMap', 'settings', { data: { version } }), web({ version })];
    for (const version of ['v1', 'v2', 'v3']) await ok(app.deploy(files(version)));
    await ok(app.follow('--restart=deployment/web'));
    await app.request('PATCH', 'deployments/web', { spec: { replicas: 2 } });

    assert.match(await app.rollBack(undefined, interruptAt(/^configmap\/settings updated/)), /^threw/);
    await ok(app.rollBack());
    assert.deepEqual([await app.image(), (await app.pods('web')).length], ['app:v2', 2]);
  });

  test('to the oldest record can be repeated after an interruption', async () => {
    const app = await newNamespace();
    const files = (A: number) => [manifest('v1', 'ConfigMap', 'settings', { data: { A: String(A) } })];
    for (let number = 1; number <= 10; number++) await ok(app.deploy(files(number), shop));

    assert.match(await app.rollBack('1', interruptAt(/^configmap\/settings updated/)), /^threw/);
    await ok(app.rollBack('1'));
    assert.partialDeepStrictEqual(await app.request('GET', 'configmaps/settings'), { data: { A: '1' } });
    assert.equal((await app.records()).length, 10);
  });

  test('waits for a workload that an interrupted release has begun to remove', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web(), workload('Deployment', 'worker')], shop));
    await app.request('PATCH', 'deployments/worker', { metadata: { finalizers: ['example.com/slow'] } });
    const aborter = new AbortController();
    const release = app.deploy([web()], { ...shop, prunes: true, signal: aborter.signal });
    await eventually(async () => (await app.names('deployments')) === 'web');
    aborter.abort();
    await release;

    const onLine = (line: string) =>
      line.includes('waiting until it is deleted') &&
      app.request('PATCH', 'deployments/worker', { metadata: { finalizers: null } });
    await ok(app.rollBack(undefined, { onLine }));
    assert.equal(await app.names('deployments'), 'web worker');
  });

  test('stops until it is told what happens to changed keys of Secrets', async () => {
    const app = await newNamespace();
    await ok(app.deploy([secret({ A: 'first-value', GONE: 'x' }), reader('v1')]));
    await ok(app.deploy([secret({ A: 'rotated-value' }), reader('v2')]));

    const refusal = await app.rollBack();
    assert.match(refusal, /^threw.*secret\/app: A, GONE\n.*--secrets=keep/s);
    assert.doesNotMatch(refusal, /-value/);
    assert.equal(await app.image(), 'app:v2');

    await ok(app.rollBack(undefined, { secrets: 'keep' }));
    assert.deepEqual([await app.image(), await app.secretData()], ['app:v1', { A: 'rotated-value', GONE: 'x' }]);
    const pods = await app.pods('web');
    await ok(app.rollBack('1', { secrets: 'restore' }));
    assert.deepEqual(await app.secretData(), { A: 'first-value', GONE: 'x' });
    assert.notDeepEqual(await app.pods('web'), pods);
  });

  test('of a workload takes a revision by its hash or number, and otherwise skips failed and withdrawn releases', async () => {
    const app = await newNamespace();
    for (const version of ['v1', 'v2', 'v3']) await ok(app.deploy([web({ version })]));
    await app.deploy([web(stuck)], { keepsFailed: true });

    for (const image of ['app:v3', 'app:v2', 'app:v1']) {
      await ok(app.rollBack('deployment/web'));
      assert.equal(await app.image(), image);
    }
    assert.match(await app.rollBack('deployment/web'), /^threw.*no earlier good release/s);

    const sets = await cluster().request<{ items: Deployment[] }>('GET', `/apis/apps/v1/namespaces/${app.namespace}/replicasets`);
    const setOf = (version: string) => sets.items.find((set) => JSON.stringify(set.spec).includes(`app:${version}`))?.metadata;
    await ok(app.rollBack(`deployment/web@${setOf('v3')?.name?.split('-').at(-1)}`));
    assert.equal(await app.image(), 'app:v3');
    await ok(app.rollBack(`deployment/web@${setOf('v2')?.annotations?.['deployment.kubernetes.io/revision']}`));
    assert.equal(await app.image(), 'app:v2');
  });

  test('keeps what a later release has only adopted, and never runs two pods on a claim that kubectl has set up', async () => {
    const app = await newNamespace();
    const db = (version: string) => workload('Deployment', 'db', onClaim({ version }));
    await cluster().apply([volumeFor(app.namespace)]);
    await app.request('POST', 'persistentvolumeclaims', claim());
    await app.request('POST', 'deployments', db('v1'));
    await eventually(async () => (await app.request<Deployment>('GET', 'deployments/db')).status?.availableReplicas === 1);
    await ok(app.deploy([db('v2')], shop));
    await app.request('POST', 'services', service('db'));
    await ok(app.deploy([db('v3'), service('db')], shop));

    await ok(app.rollBack('1'));
    const { spec } = await app.request<Deployment>('GET', 'deployments/db');
    assert.deepEqual(
      [await app.image('deployments/db'), spec?.strategy?.type, await app.names('services')],
      ['app:v1', 'Recreate', 'db'],
    );
  });

  test("of a workload leaves the others alone, and takes a failed release's configuration with it", async () => {
    const app = await newNamespace();
    const worker = (version: string) => workload('Deployment', 'worker', { version });
    const images = async () => `${await app.image()} ${await app.image('deployments/worker')}`;
    for (const [site, other] of [
      ['v1', 'v1'],
      ['v2', 'v2'],
      ['v3', 'v2'],
    ] as const)
      await ok(app.deploy([secret({ A: '1' }), reader(site), worker(other)]));

    await ok(app.rollBack('deployment/worker'));
    await app.request('PATCH', 'deployments/worker', { spec: { replicas: 0 } });
    await ok(app.rollBack('deployment/web'));
    assert.equal(await images(), 'app:v2 app:v1');

    await app.deploy([secret({ A: 'broken' }), reader('v4', stuck.container)], { keepsFailed: true });
    await ok(app.rollBack('deployment/web'));
    assert.deepEqual([await images(), await app.secretData()], ['app:v2 app:v1', { A: '1' }]);
  });

  test('that has failed is put back, and its repetition tries again', async () => {
    const app = await newNamespace();
    for (const version of ['v1', 'v2']) await ok(app.deploy([web({ version })]));
    const earlierPods = { namespace: app.namespace, labels: { version: 'v1' } };
    cluster().setPodFate(earlierPods, 'unready');
    const first = app.rollBack();
    await eventually(async () => (await app.image()) === 'app:v1');
    await app.request('PATCH', 'deployments/web', { spec: { paused: true } });
    assert.match(await first, /^failed.*Put back: +deployment\/web$/s);

    cluster().setPodFate(earlierPods, 'ready');
    await ok(app.rollBack());
    assert.equal(await app.image(), 'app:v1');
  });

  test('undoes the release of a user who may only patch one Deployment, and who learns what is hidden', async () => {
    const app = await newNamespace();
    const rules = [
      { apiGroups: ['apps'], resources: ['deployments'], resourceNames: ['web'], verbs: ['get', 'list', 'watch', 'patch'] },
      { apiGroups: ['apps'], resources: ['replicasets'], verbs: ['list'] },
    ];
    await ok(app.deploy([...accountWith(rules), secret({ A: '1' }), reader('v1')], shop));

    const account = 'ci';
    assert.match(
      await app.deploy([secret({ A: '1' }), reader('v2')], { account }),
      /^threw.*you may not read secret\/app; release only/s,
    );
    const output = await ok(app.deploy([reader('v2')], { account }));
    assert.match(
      output,
      /whether another release is running, because you may not.*autoscalers, secret\/app, which you may not read.*Not recorded/s,
    );

    await ok(app.deploy([reader('v3')], { account }));
    await ok(app.rollBack('deployment/web', { account }));
    assert.match(await app.deploy([web(stuck)], { account, timeoutMs: 3_000 }), /^failed.*You may not see its pods.*Put back/s);
    assert.equal(await app.image(), 'app:v2');
    await eventually(async () => (await app.request<Deployment>('GET', 'deployments/web')).status?.replicas === 1);

    await ok(app.rollBack());
    assert.deepEqual([await app.image(), await app.records()], ['app:v1', ['1 good', '2 withdrawn found', '3 good rollback 1']]);
  });
});

describe("a site's protection", { concurrency: true }, () => {
  const site = (annotations = {}) => {
    const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
    // A wildcard has no page to visit.
    const spec = { rules: [{ host: '*.shop.test', http: { paths } }] };
    return manifest('networking.k8s.io/v1', 'Ingress', 'web', { metadata: { name: 'web', annotations }, spec });
  };
  const guarded = site({ 'nginx.ingress.kubernetes.io/allowlist-source-range': '192.0.2.1' });
  const released = async (ingress: ReturnType<typeof site>) => {
    const app = await newNamespace();
    await app.request('POST', 'ingresses', ingress);
    await app.request('PATCH', 'ingresses/web/status', { status: { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } } });
    await ok(app.deploy([service('web'), web(), ingress], shop));
    return {
      app,
      isGuarded: async () =>
        'nginx.ingress.kubernetes.io/allowlist-source-range' in
        ((await app.request('GET', 'ingresses/web')).metadata.annotations ?? {}),
    };
  };

  test('begins before the new pods, and a rollback ends it only after them', async () => {
    const { app, isGuarded } = await released(site());
    const files = [service('web'), web({ version: 'v2' }), guarded];
    await app.deploy(files, { ...shop, ...interruptAt(/^ingress\/web updated/) });
    assert.deepEqual([await isGuarded(), await app.image()], [true, 'app:v1']);

    await ok(app.deploy(files, shop));
    assert.match(await app.rollBack(), /^ok.*ingress\/web loses the protection.*deployment\/web is ready\ningress\/web updated/s);
    assert.equal(await isGuarded(), false);
  });

  test('outlasts a failed release that would have ended it', async () => {
    const { app, isGuarded } = await released(guarded);
    const output = await app.deploy([site(), service('web'), web(stuck)], shop);
    assert.match(output, /^failed.*Not applied: +ingress\/web/s);
    assert.equal(await isGuarded(), true);
  });

  const password = { 'nginx.ingress.kubernetes.io/auth-type': 'basic', 'nginx.ingress.kubernetes.io/auth-secret': 'app' };
  const loginAt = ({ namespace }: Releases) => ({ 'nginx.ingress.kubernetes.io/auth-url': `http://sso.${namespace}.svc/auth` });
  const sso = [service('sso', 'sso'), workload('Deployment', 'sso')];

  test('keeps its Secret and its login service for as long as a failed release keeps it', async () => {
    const { app } = await released(site());
    await cluster().apply([volumeFor(app.namespace)]);
    const shopAt = (version: string) => [claim(), service('web'), web(), workload('Deployment', 'db', onClaim({ version }))];
    await ok(app.deploy([...shopAt('v1'), site()], shop));

    const protection = [secret({ auth: 'a:b' }), ...sso, site({ ...password, ...loginAt(app) })];
    const files = [...shopAt('v2'), ...protection, job('exits')];
    const state = async () => [
      await app.names('deployments', 'services'),
      (await app.names('secrets')).split(' ').includes('app'),
      JSON.stringify((await app.request('GET', 'ingresses/web')).metadata.annotations).includes('auth-url'),
    ];
    const published = service('public', 'web', { type: 'NodePort' });
    assert.match(await app.deploy([published, ...files], shop), /^failed.*Removed again: +service\/public\n.*db keeps running/s);
    assert.deepEqual(await state(), ['db sso web sso web', true, true]);
    assert.match(await app.deploy(files, shop), /^failed/);
    assert.deepEqual(await state(), ['db sso web sso web', true, true]);

    await ok(app.rollBack(undefined, shop));
    assert.deepEqual(await state(), ['db web web', false, false]);
  });

  test('keeps a Secret that has left the files', async () => {
    const app = await newNamespace();
    await ok(app.deploy([secret({ auth: 'a:b' }), web()], shop));
    await app.request('POST', 'ingresses', site(password));
    assert.match(await ok(app.deploy([web()], { ...shop, prunes: true })), /secret\/app.*ingress\/web still reads it/);
  });

  test('is replaced by a login only when its service is ready', async () => {
    const { app } = await released(guarded);
    const output = await ok(app.deploy([service('web'), web(), ...sso, site(loginAt(app))], shop));
    assert.match(output, /deployment\/sso is ready.*ingress\/web updated/s);
  });
});
