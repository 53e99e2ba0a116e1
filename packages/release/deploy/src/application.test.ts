// @test tier=all process=own

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe, test } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type Deployment, gatewaySource, type KubernetesObject, type Secret } from '@flotilla/api';
import { eventually } from '@flotilla/testing';
import {
  accountWith,
  claim,
  job,
  manifest,
  ok,
  onClaim,
  Releases,
  readsSecret,
  secret,
  service,
  stuck,
  useCluster,
  type WorkloadOptions,
  web,
  workload,
} from './testing/releases.ts';

const { cluster, newNamespace } = useCluster();
const shop = { app: 'shop' };
const settings = (name = 'settings', data = {}) => manifest('v1', 'ConfigMap', name, { data });
const inNamespace = (object: KubernetesObject, namespace: string) => ({ ...object, metadata: { ...object.metadata, namespace } });

function ingress(name: string, spec = {}) {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  return manifest('networking.k8s.io/v1', 'Ingress', name, {
    spec: { rules: [{ host: 'shop.test', http: { paths } }], ...spec },
  });
}

/** Rewrites a record, as anyone can who may write Secrets. */
async function editRecord(app: Releases, number: number, edit: (record: { objects: object[] }) => void): Promise<void> {
  const path = `secrets/flotilla-release.shop.${number}`;
  const record = JSON.parse(
    gunzipSync(Buffer.from((await app.request<Secret>('GET', path)).data?.['record'] ?? '', 'base64')).toString(),
  );
  edit(record);
  await app.request('PATCH', path, { data: { record: gzipSync(JSON.stringify(record)).toString('base64') } });
}

describe('records', { concurrency: true }, () => {
  test('the last ten and the last good one are kept, with their images', async () => {
    const app = await newNamespace();
    await ok(
      app.deploy([web()], {
        ...shop,
        digest: 'a',
        repository: { commit: '0123456789ab', remotes: [], hasCommit: async () => true },
      }),
    );
    for (let index = 0; index < 11; index++)
      await app.deploy([workload('Job', 'migrate', stuck), web()], { ...shop, digest: 'a' });

    assert.deepEqual(
      (await app.records()).map((line) => Number.parseInt(line, 10)),
      [1, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12],
    );
    const { metadata } = await app.request('GET', 'secrets/flotilla-release.shop.1');
    assert.equal(metadata.annotations?.['flotilla.local/release-images'], `app:v1@sha256:${'a'.repeat(64)}`);
  });

  test("a Secret's data stays in its namespace, and a large application is recorded whole", async () => {
    const [app, other] = [await newNamespace(), await newNamespace()];
    const large = ['a', 'b'].map((name) => settings(name, { text: randomBytes(600_000).toString('base64') }));
    const files = (A: string) => [web(), inNamespace(secret({ A }), other.namespace)];
    const options = { ...shop, namespace: undefined };
    await ok(
      app.deploy(
        [...files('first-value'), ...large].map((object) => inNamespace(object, object.metadata.namespace ?? app.namespace)),
        options,
      ),
    );
    await ok(
      app.deploy(
        files('second-value').map((object) => inNamespace(object, object.metadata.namespace ?? app.namespace)),
        { ...options, prunes: true },
      ),
    );

    const head = await app.request<Secret>('GET', 'secrets/flotilla-release.shop.2');
    const text = gunzipSync(Buffer.from(head.data?.['record'] ?? '', 'base64')).toString();
    assert.deepEqual([text.includes('"name":"app"'), text.includes(btoa('second-value'))], [true, false]);

    await ok(app.rollBack(undefined, { secrets: 'restore' }));
    assert.deepEqual([await other.secretData(), await app.names('configmaps')], [{ A: 'first-value' }, 'a b']);
    await ok(app.remove('shop'));
    assert.deepEqual([await app.list('secrets'), await other.list('secrets')], [[], []]);
  });

  test("an edited record makes an administrator's rollback change no other object", async () => {
    const [app, other] = [await newNamespace(), await newNamespace()];
    const role = (verb: string) =>
      manifest('rbac.authorization.k8s.io/v1', 'Role', 'reader', {
        rules: [{ apiGroups: [''], resources: ['pods'], verbs: [verb] }],
      });
    const verbs = async () =>
      /"verbs":(.*?\])/.exec(JSON.stringify((await app.request<{ rules: object }>('GET', 'roles/reader')).rules))?.[1];
    await app.request('POST', 'configmaps', settings('stranger', { A: 'own' }));
    await ok(app.deploy([web(), role('get')], shop));
    await ok(app.deploy([web({ version: 'v2' }), role('list')], shop));
    await ok(app.rollBack());
    assert.equal(await verbs(), '["get"]');

    const entry = (object: KubernetesObject, group: string, plural: string, namespace = app.namespace) => {
      const type = { group, version: 'v1', kind: object.kind, plural, namespaced: true };
      return { type, name: object.metadata.name, namespace, content: object };
    };
    await editRecord(app, 2, (record) => {
      record.objects = [
        ...record.objects.filter((one) => !JSON.stringify(one).includes('"Role"')),
        entry(role('*'), 'rbac.authorization.k8s.io', 'roles'),
        entry(settings('stranger', { A: 'forged' }), '', 'configmaps'),
        entry(settings('planted'), '', 'configmaps', other.namespace),
        entry(service('thief', 'web', { externalIPs: ['198.51.100.1'] }), '', 'services'),
      ];
    });
    assert.match(
      await app.rollBack('2'),
      /^ok.*these stay as they are.*role\/reader, configmap\/stranger, ns-\d+\/configmap\/planted, service\/thief/s,
    );
    assert.deepEqual(
      [await app.image(), await verbs(), await other.names('configmaps'), await app.names('services')],
      ['app:v2', '["get"]', '', ''],
    );

    await editRecord(app, 4, (record) => record.objects.push(entry(settings('stranger'), '', 'configmaps')));
    await ok(app.deploy([web({ version: 'v3' }), role('get')], { ...shop, prunes: true }));
    assert.match(JSON.stringify(await app.request('GET', 'configmaps/stranger')), /"A":"own"/);
  });

  test('a damaged record is named, and stops no release', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web()], shop));
    await app.request('PATCH', 'secrets/flotilla-release.shop.1', { stringData: { record: 'damaged' } });
    assert.match(await app.deploy([web({ version: 'v2' })], shop), /^ok.*the record of release 1 is skipped/s);
    assert.deepEqual(await app.records(), ['2 good found', '3 good']);
  });

  test('the first release adopts what exists, restarts nothing, runs no Job, and names what is not in the files', async () => {
    const app = await newNamespace();
    const extra = { env: [{ name: 'DEBUG', value: '1' }] };
    await app.request('POST', 'secrets', secret({ A: '1', WITHDRAWN: '2' }));
    await app.request('POST', 'jobs', job('done'));
    await app.request('POST', 'deployments', web({ container: { ...extra, image: `app:v1@sha256:${'a'.repeat(64)}` } }));
    await eventually(
      async () =>
        JSON.stringify([await app.list('jobs'), await app.list('deployments')]).match(/"Complete".*"availableReplicas":1/) !==
        null,
    );
    const pods = [await app.pods('migrate'), await app.pods('web')];

    const files = [secret({ A: '1' }), job('done'), web()];
    const output = await ok(app.deploy(files, { ...shop, digest: 'a' }));
    assert.match(
      output,
      /deployment\/web keeps what is not in the files: the variable DEBUG\n.*secret\/app keeps what is not in the files: the key WITHDRAWN\n/s,
    );
    assert.deepEqual([await app.pods('migrate'), await app.pods('web')], pods);
    assert.match(await app.deploy(files, { ...shop, digest: 'a' }), /^ok\nNothing to change/);
    assert.match(await app.deploy(files, { ...shop, digest: 'b', isDryRun: true }), /run +job\/migrate/);
    assert.deepEqual(await app.records(), ['1 good found', '2 good']);
  });

  test('a container that kubectl has brought back from an earlier release is removed', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web({ container: { name: 'old' } })]));
    const { spec } = await app.request<Deployment>('GET', 'deployments/web');
    await ok(app.deploy([web({ version: 'v2' })]));
    await app.request('PATCH', 'deployments/web', { spec });

    await ok(app.deploy([web({ version: 'v3' })]));
    const { containers = [] } = (await app.request<Deployment>('GET', 'deployments/web')).spec?.template.spec ?? {};
    assert.deepEqual(
      containers.map(({ name }) => name),
      ['main'],
    );
  });
});

describe('an application', { concurrency: true }, () => {
  test("refuses files without its workloads, and another application's object", async () => {
    const app = await newNamespace();
    const namespace = manifest('v1', 'Namespace', app.namespace);
    await ok(app.deploy([namespace, web(), settings()], shop));

    const blog = workload('Deployment', 'blog');
    assert.match(
      await app.deploy([blog], { ...shop, prunes: true }),
      /^threw.*none of the workloads of the application shop: deployment\/web/s,
    );
    assert.match(
      await app.deploy([blog, settings()], { app: 'blog' }),
      /^threw.*configmap\/settings belongs to the application shop/s,
    );

    await ok(app.deploy([namespace, web()], { ...shop, prunes: false }));
    await ok(app.deploy([namespace, blog, settings()], { app: 'blog' }));
    assert.equal(await app.names('deployments', 'configmaps'), 'blog web settings');
  });

  test('files without a name are a release of the application that has them, and remove nothing', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web(), settings()]));
    await ok(app.deploy([web(), settings()], shop));
    assert.deepEqual(await app.records(), ['1 good found', '2 good']);
    assert.match(await app.deploy([web({ version: 'v2' })]), /^ok\nPlan for release 3 of shop/);
    assert.match(await app.deploy([web({ version: 'v2' })], shop), /^threw.*left the files: configmap\/settings/s);
  });

  test('what has left the files is removed only with consent, and only after the new pods are ready', async () => {
    const app = await newNamespace();
    const worker = workload('Deployment', 'worker');
    await ok(app.deploy([web(), worker], shop));

    assert.match(await app.deploy([web()], { ...shop, isDryRun: true }), /^ok.*remove +deployment\/worker +has left the files/s);
    assert.match(await app.deploy([web()], shop), /^threw.*Pass --prune to remove them, or --no-prune/s);
    assert.match(await app.deploy([web()], { ...shop, ask: async () => false }), /^threw/);
    assert.match(await app.deploy([web(stuck)], { ...shop, prunes: true }), /^failed/);
    assert.equal(await app.names('deployments'), 'web worker');

    assert.match(
      await app.deploy([web({ version: 'v2' })], { ...shop, ask: async () => true }),
      /^ok.*deployment\/web is ready\ndeployment\/worker removed/s,
    );
    assert.equal(await app.names('deployments'), 'web');
  });

  test('claims, their owners and needed configuration are never removed, until a removal is told to', async () => {
    const app = new Releases(cluster(), 'with-data');
    const set = (name: string, spec: object, container = {}) =>
      workload('StatefulSet', name, {
        spec: { replicas: 0, volumeClaimTemplates: [claim()], ...spec },
        container: { volumeMounts: [{ name: 'data', mountPath: '/data' }], ...container },
      });
    const files = [web(), claim('uploads'), secret({ A: '1' }), settings('shared'), set('db', {}, readsSecret), set('owner', {})];
    assert.match(await app.deploy(files, shop), /^threw.*pass --create-namespace/s);
    await ok(app.deploy(files, { ...shop, createsNamespaces: true }));
    assert.match(await app.deploy(files, shop), /^ok\nNothing to change/);

    const { uid } = (await app.request('GET', 'statefulsets/owner')).metadata;
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'owner', uid }];
    await app.request('POST', 'persistentvolumeclaims', claim('data-db-0'));
    await app.request('POST', 'persistentvolumeclaims', { ...claim(), metadata: { name: 'owned', ownerReferences } });
    await app.request(
      'POST',
      'deployments',
      workload('Deployment', 'stranger', { container: { envFrom: [{ configMapRef: { name: 'shared' } }] } }),
    );

    const all = () => app.names('deployments', 'statefulsets', 'secrets', 'configmaps', 'persistentvolumeclaims');
    assert.match(
      await app.deploy([web()], { ...shop, prunes: true }),
      /^ok.*keep +configmap\/shared +is not in the files, but deployment\/stranger still reads it/s,
    );
    assert.equal(await all(), 'stranger web owner app shared data-db-0 owned uploads');
    assert.match(await app.deploy([web()], shop), /^ok\nNothing to change/);

    await app.request('DELETE', 'deployments/stranger');
    assert.match(await app.remove('shop'), /^ok.*--remove --with-data/s);
    assert.deepEqual([await all(), await app.records()], ['owner app data-db-0 owned uploads', ['3 removed removal']]);

    assert.match(await app.remove('shop', { withData: true, ask: async () => false }), /^threw.*nothing was removed/s);
    await app.request('POST', 'persistentvolumeclaims', claim('of-another'));
    assert.match(await app.remove('shop', { withData: true }), /^ok.*keep +namespace\/with-data +because it also has/s);
    await eventually(async () => assert.equal(await all(), 'of-another'));
    await app.request('DELETE', 'persistentvolumeclaims/of-another');
    await eventually(async () => (await app.list('persistentvolumeclaims')).length === 0);
    assert.match(await app.remove('shop', { withData: true }), /^ok.*namespace\/with-data removed/s);
  });

  test('a leftover that would take the requests is refused, and a canary is not', async () => {
    const app = await newNamespace();
    const selected = (name: string) => {
      const template = {
        metadata: { labels: { app: 'web', name } },
        spec: {
          terminationGracePeriodSeconds: 0,
          containers: [{ name, image: 'app', readinessProbe: { tcpSocket: { port: 80 } } }],
        },
      };
      return workload('Deployment', name, { spec: { selector: { matchLabels: { name } }, template } });
    };
    const renamed = [selected('new'), service('web')];
    await ok(app.deploy([selected('old'), service('web')], shop));
    await ok(app.deploy([selected('canary')]));

    const rival = /^threw.*service\/web would also send requests to deployment\/old,/s;
    assert.match(await app.deploy(renamed), rival);
    assert.match(await app.deploy(renamed, { ...shop, hasNewWorkloads: true, prunes: false }), rival);
    await ok(app.deploy(renamed, { ...shop, hasNewWorkloads: true, prunes: true }));
    assert.equal(await app.names('deployments'), 'canary new');

    await app.request('POST', 'ingresses', ingress('www'));
    assert.match(
      await app.deploy([...renamed, ingress('web')], shop),
      /^threw.*ingress\/www, which is not in the files, would take the requests for ingress\/web/s,
    );
  });

  test('a renamed database does not start beside its predecessor', async () => {
    const app = await newNamespace();
    const db = (name: string) => workload('Deployment', name, onClaim());
    await app.deploy([claim(), db('db'), web()], { ...shop, timeoutMs: 1 });
    assert.match(
      await app.deploy([claim(), db('postgres'), web()], { ...shop, prunes: true }),
      /^threw.*deployment\/postgres would write to the claim data while deployment\/db still does/s,
    );
    assert.match(await app.deploy([claim(), db('postgres'), web()], { ...shop, prunes: false }), /^threw.*still does/s);
    assert.match(await app.deploy([db('postgres')]), /^threw.*still does/s);
    await ok(app.deploy([workload('Deployment', 'worker', onClaim({ container: { args: ['work'] } }))], { isDryRun: true }));
  });
});

describe('the plan', { concurrency: true }, () => {
  const unprobed = (options: WorkloadOptions = {}) =>
    web({ ...options, container: { readinessProbe: undefined, ports: [{ containerPort: 80 }], ...options.container } });
  const probeOf = async (app: Releases) =>
    (await app.request<Deployment>('GET', 'deployments/web')).spec?.template.spec?.containers[0]?.readinessProbe?.tcpSocket;

  test('adds a probe only when the pods change anyway, and keeps it', async () => {
    const app = await newNamespace();
    await app.request('POST', 'deployments', unprobed());
    await ok(app.deploy([unprobed(), service('web')]));
    assert.equal(await probeOf(app), undefined);

    assert.match(await app.deploy([unprobed({ version: 'v2' })]), /^ok.*adds a readiness probe for port 80/s);
    assert.match(await app.deploy([unprobed({ version: 'v2' }), service('web')]), /^ok\nNothing to change/);
    assert.deepEqual(await probeOf(app), { port: 80 });

    await ok(app.deploy([unprobed({ version: 'v2', annotations: { 'flotilla.local/readiness-probe': 'none' } })]));
    assert.equal(await probeOf(app), undefined);
  });

  test('adds no probe without a Service with a cluster IP that targets the one TCP port', async () => {
    const app = await newNamespace();
    const twoPorts = { container: { ports: [{ containerPort: 80 }, { containerPort: 81 }] } };
    for (const files of [
      [unprobed()],
      [unprobed(), service('web', 'web', { clusterIP: 'None' })],
      [unprobed(twoPorts), service('web')],
    ])
      assert.doesNotMatch(await ok(app.deploy(files, { isDryRun: true })), /probe/);
    assert.match(
      await app.deploy([unprobed({ container: { ports: [] } }), service('web')], { isDryRun: true }),
      /probe for port 80/,
    );
  });

  test('stops a single replica on a claim for one node first, unless its file has a strategy', async () => {
    const strategyWith = async (accessMode: string, spec = {}) => {
      const app = await newNamespace();
      await app.deploy([claim('data', accessMode), web(onClaim({ spec }))], { timeoutMs: 1 });
      return (await app.request<Deployment>('GET', 'deployments/web')).spec?.strategy?.type;
    };
    const others = [
      strategyWith('ReadWriteMany'),
      strategyWith('ReadWriteOnce', { replicas: 2 }),
      strategyWith('ReadWriteOnce', { strategy: { type: 'RollingUpdate' } }),
    ];
    assert.deepEqual(await Promise.all([strategyWith('ReadWriteOnce'), ...others]), [
      'Recreate',
      'RollingUpdate',
      'RollingUpdate',
      'RollingUpdate',
    ]);
  });

  test('refuses a workload that was paused or scaled to zero, unless the files ask for that', async () => {
    const app = await newNamespace();
    await ok(app.deploy([web()]));
    await app.request('PATCH', 'deployments/web', { spec: { paused: true } });
    assert.match(await app.deploy([web({ version: 'v2' })]), /^threw.*deployment\/web is paused/s);
    await app.request('PATCH', 'deployments/web', { spec: { paused: false, replicas: 0 } });
    assert.match(await app.deploy([web({ version: 'v2' })]), /^threw.*deployment\/web is scaled to zero/s);
    await ok(app.deploy([web({ version: 'v2', spec: { replicas: 0 } })]));
  });

  test('refuses a missing IngressClass, and gives no advice that leads to an empty volume', async () => {
    const app = await newNamespace();
    const db = (storage: string) =>
      workload('StatefulSet', 'db', {
        spec: { replicas: 0, volumeClaimTemplates: [JSON.parse(JSON.stringify(claim()).replace('1Gi', storage))] },
      });
    await ok(app.deploy([db('1Gi')]));

    const output = await app.deploy([db('2Gi'), web(), service('web'), ingress('web', { ingressClassName: 'nginx' })]);
    assert.match(output, /^threw.*Do not rename the set.*needs the IngressClass nginx/s);
    assert.doesNotMatch(output, /another name|delete/);
  });

  test('runs an install hook once, and a test hook never', async () => {
    const app = await newNamespace();
    const hook = (name: string, version: string, hooks: string) =>
      workload('Job', name, { version, annotations: { 'helm.sh/hook': hooks } });
    const files = (version: string) => [
      web(),
      hook('seed', version, 'post-install'),
      hook('migrate', version, 'pre-upgrade'),
      hook('test', version, 'test'),
    ];
    await ok(app.deploy(files('done'), shop));
    assert.equal(await app.names('jobs'), 'seed');
    const pods = await app.pods('seed');

    assert.match(await app.deploy(files('done2'), shop), /^ok.*Skipped hooks: job\/seed \(post-install\), job\/test \(test\)/s);
    assert.deepEqual([await app.names('jobs'), await app.pods('seed')], ['migrate seed', pods]);
  });

  test('runs an install hook that a failed first release in a new namespace has not reached', async () => {
    const app = new Releases(cluster(), 'hooked');
    const seed = workload('Job', 'seed', { version: 'done', annotations: { 'helm.sh/hook': 'post-install' } });
    assert.match(await app.deploy([web(stuck), seed], { ...shop, createsNamespaces: true }), /^failed/);
    assert.match(await app.deploy([web(), seed], shop), /^ok.*job\/seed succeeded/s);
  });

  test('says when the order explains a failure', async () => {
    const app = await newNamespace();
    assert.match(await app.deploy([job('exits'), workload('StatefulSet', 'db')]), /job\/migrate comes before statefulset\/db/);
    assert.match(await app.deploy([web(stuck), job('done')]), /job\/migrate has not run, because it comes after deployment\/web/);
  });
});

describe('a host of another namespace', { concurrency: true }, () => {
  const site = (host: string, className = 'own', annotations = {}) => {
    const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
    const spec = { ingressClassName: className, rules: [{ host, http: { paths } }] };
    return manifest('networking.k8s.io/v1', 'Ingress', 'web', { metadata: { name: 'web', annotations }, spec });
  };

  test('is refused before any change, unless it is shared or has another controller', async () => {
    const [owner, guest] = [await newNamespace(), await newNamespace()];
    const ingressClass = (name: string, controller: string) =>
      manifest('networking.k8s.io/v1', 'IngressClass', name, {
        metadata: { name, annotations: { 'ingressclass.kubernetes.io/is-default-class': String(name === 'own') } },
        spec: { controller },
      });
    await cluster().apply([
      ingressClass('own', 'flotilla.local/gateway'),
      ingressClass('other', 'example.com/other'),
      inNamespace(
        settings('flotilla-hostnames', { 'shop.test': owner.namespace, '_.blog.test': owner.namespace }),
        'kube-system',
      ),
    ]);
    const plan = (app: Releases, ingress: KubernetesObject) => app.deploy([web(), service('web'), ingress], { isDryRun: true });

    for (const host of ['shop.test', 'a.blog.test']) {
      const output = await guest.deploy([web(), service('web'), site(host)]);
      assert.match(
        output,
        new RegExp(`^threw.*nothing was changed.*${host}, which belongs to namespace ${owner.namespace}`, 's'),
      );
    }
    assert.equal(await guest.names('deployments', 'ingresses'), '');
    const inNew = new Releases(cluster(), 'new-guest').deploy([service('web'), ingress('web')], { createsNamespaces: true });
    assert.match(await inNew, /^threw.*shop.test, which belongs to namespace/s);
    await ok(plan(owner, site('shop.test')));
    await ok(plan(guest, site('free.test')));
    await ok(plan(guest, site('shop.test', 'other')));

    await owner.request('POST', 'ingresses', site('shop.test', 'own', { 'gateway.flotilla.local/share-hosts': guest.namespace }));
    await ok(plan(guest, site('shop.test')));

    const byAddress = site('ip-203-0-113-11-address');
    const taking = new RegExp(`takes the requests for 203.0.113.11 from ingress/all of namespace ${owner.namespace}`);
    assert.doesNotMatch(await ok(plan(guest, byAddress)), taking);
    await owner.request('POST', 'ingresses', { ...site(''), metadata: { name: 'all' } });
    assert.match(await ok(plan(guest, byAddress)), taking);
    assert.doesNotMatch(await ok(plan(owner, byAddress)), taking);
    assert.doesNotMatch(await ok(plan(guest, site('free.test'))), /takes the requests/);
  });

  test('fails the release of a user who sees only one namespace, and then is refused', async () => {
    const app = await newNamespace();
    const rules = [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }];
    await cluster().apply(accountWith(rules).map((object) => inNamespace(object, app.namespace)));
    const deploy = (host: string, isDryRun = false) =>
      app.deploy([web(), service('web'), site(host)], { account: 'ci', isDryRun });

    const first = deploy('taken.test');
    await eventually(async () => (await app.list('ingresses')).length > 0);
    const { metadata } = await app.request('GET', 'ingresses/web');
    const involvedObject = { kind: 'Ingress', name: 'web', namespace: app.namespace, uid: metadata.uid };
    const message = 'host "taken.test" belongs to namespace "team": its owner must add it';
    await app.request(
      'POST',
      'events',
      manifest('v1', 'Event', 'e', { type: 'Warning', reason: 'Rejected', message, involvedObject }),
    );
    const status = { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } };
    await app.request('PATCH', 'ingresses/web/status', { status });

    assert.match(await first, /^failed.*gets no requests for the host taken.test, which belongs to namespace "team"/s);
    assert.doesNotMatch(await first, /http:/);
    assert.match(await deploy('taken.test'), /^threw.*nothing was changed.*belongs to namespace "team"/s);
    await ok(deploy('free.test', true));
  });
});

describe("the gateway's source address", { concurrency: true }, () => {
  const key = gatewaySource.annotation;
  const sourceOf = async (app: Releases, name = 'web') =>
    (await app.request('GET', `services/${name}`)).metadata.annotations?.[key];
  const withoutSite = [web(), service('web'), service('db', 'web')];
  /** A site whose Service has no annotation yet. */
  const runningSite = async () => {
    const app = await newNamespace();
    await ok(app.deploy(withoutSite, shop));
    await app.request('POST', 'ingresses', ingress('web'));
    return app;
  };

  test('changes with the next release of a site, whose plan names both addresses and risks, and returns with a rollback', async () => {
    const app = await runningSite();
    assert.match(
      await ok(app.deploy(withoutSite, shop)),
      /Warning: .*service\/web from 172\.16\.244\.1, and no longer from 169\.254\.1\.1.*trusts the old address.*admits private addresses/,
    );
    assert.deepEqual([await sourceOf(app), await sourceOf(app, 'db')], ['private', undefined]);
    assert.match(await ok(app.deploy(withoutSite, shop)), /^ok\nNothing to change[^\n]*$/);

    await ok(app.rollBack(undefined, shop));
    assert.equal(await sourceOf(app), undefined);
  });

  test('stays for a site whose owner has declined it', async () => {
    const app = await runningSite();
    await app.request('PATCH', 'services/web', { metadata: { annotations: { [key]: 'node' } } });
    assert.doesNotMatch(await ok(app.deploy(withoutSite, shop)), /172\.16/);
    assert.equal(await sourceOf(app), 'node');
  });

  test('is no warning for a new site', async () => {
    const app = await newNamespace();
    assert.doesNotMatch(
      await ok(
        app.deploy(
          [
            web(),
            service('web'),
            ingress('web', { rules: [], defaultBackend: { service: { name: 'web', port: { number: 80 } } } }),
          ],
          { isDryRun: true },
        ),
      ),
      /172\.16/,
    );
  });
});

describe('a record that could not be read back', () => {
  test('stops its release before any change', async () => {
    const app = await newNamespace();
    const role = (name: string) => manifest('rbac.authorization.k8s.io/v1', 'Role', name);
    assert.match(await app.deploy([settings(), role('a\\b')], shop), /^threw.*could not be read back.*named "a\\\\b"/s);
    assert.equal(await app.names('configmaps', 'roles', 'secrets'), '');
    await ok(app.deploy([settings(), role('a:b')], shop));
  });
});

describe('a removal', { concurrency: true }, () => {
  const withData = { withData: true };

  test('keeps a namespace that has an object of any other kind, or one that something else owns', async () => {
    const app = new Releases(cluster(), 'any-kind');
    await ok(app.deploy([web(), service('web')], { ...shop, createsNamespaces: true }));
    const { uid } = (await cluster().request<KubernetesObject>('GET', '/api/v1/namespaces/default')).metadata;
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Namespace', name: 'default', uid }];

    const strangers = {
      'roles/other': manifest('rbac.authorization.k8s.io/v1', 'Role', 'other'),
      'configmaps/other': { ...settings(), metadata: { name: 'other', ownerReferences } },
    };
    for (const [path, object] of Object.entries(strangers)) {
      await app.request('POST', path.replace('/other', ''), object);
      const output = await app.remove('shop', { ...withData, isDryRun: true });
      assert.match(output, new RegExp(`keep +namespace/any-kind +because it also has ${path.replace('s/', '/')}`));
      await app.request('DELETE', path);
    }
    assert.match(await app.remove('shop', withData), /^ok.*namespace\/any-kind removed/s);
  });

  test('names the claims that go with their owner', async () => {
    const app = await newNamespace();
    await ok(app.deploy([workload('StatefulSet', 'db')], shop));
    const { uid } = (await app.request('GET', 'statefulsets/db')).metadata;
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid }];
    await app.request('POST', 'persistentvolumeclaims', { ...claim(), metadata: { name: 'owned', ownerReferences } });
    assert.match(await app.remove('shop', withData), /^ok.*remove +persistentvolumeclaim\/owned +with its data/s);
  });

  test("removes what a killed copy has left, even without a record, but not another application's", async () => {
    const app = await newNamespace();
    const metadataOf = (name: string, of: string) => ({ name, annotations: { 'flotilla.local/unfinished-copy': of } });
    const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'tar', image: 'busybox' }] };
    await eventually(() =>
      app.request('POST', 'pods', manifest('v1', 'Pod', '', { metadata: metadataOf('copy', 'shop'), spec })),
    );
    for (const name of ['shop', 'blog'])
      await app.request('POST', 'persistentvolumeclaims', { ...claim(), metadata: metadataOf(name, name) });

    const cleaned: string[] = [];
    await ok(app.remove('shop', { cleanUpCopy: async ({ name }) => void cleaned.push(name) }));
    assert.deepEqual([await app.names('pods', 'persistentvolumeclaims'), cleaned], ['blog shop', ['shop']]);
    await ok(app.remove('shop', withData));
    assert.equal(await app.names('persistentvolumeclaims'), 'blog');
  });
});
