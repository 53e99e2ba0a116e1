// @test tier=all cluster=small

// What the dashboard shows stays true when requests fail, the API is slow, and others change the cluster.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { KubernetesObject } from '@flotilla/api';
import { eventually, fileRequires, releaseRun, requires } from '@flotilla/testing';
import type { WebSocketRoute } from 'playwright-core';
import { assertAccessible } from '../harness/accessibility.ts';
import { chromium, SimulatedVisitor } from '../harness/simulated-dashboard.ts';

const { test } = fileRequires(chromium);
const slow = requires(releaseRun);

async function visitor(t: TestContext, namespace: string): Promise<SimulatedVisitor> {
  const user = await SimulatedVisitor.signedIn(namespace);
  t.after(async () => {
    await user.leave();
    assert.deepEqual(user.errors, []);
  });
  return user;
}

const configMap = (name: string, level = '1') => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { level } });

function deployment(image: string, spec: object = {}) {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image }] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** A request of another client. A path without a leading slash is in the core group and the user's namespace. */
// biome-ignore lint/suspicious/noExplicitAny: the fields depend on the path
function send({ dashboard, namespace }: SimulatedVisitor, method: 'GET' | 'DELETE', path: string): Promise<any> {
  return dashboard.client.request({ method, path: path.startsWith('/') ? path : `/api/v1/namespaces/${namespace}/${path}` });
}

/** Counts the page's matching requests from now on. */
function requestsOf({ page }: SimulatedVisitor, url: RegExp): { count: number } {
  const requests = { count: 0 };
  page.on('request', (request) => {
    if (url.test(request.url())) requests.count++;
  });
  return requests;
}

/** Skips the browser's time until a retry has brought the text. */
function seesAfterRetry({ page }: SimulatedVisitor, text: string | RegExp): Promise<unknown> {
  return eventually(`the page shows ${text}`, async () => {
    await page.clock.fastForward(16_000);
    await page.getByText(text).first().waitFor({ timeout: 500 });
  });
}

async function dryRun(user: SimulatedVisitor, ...documents: readonly (object | string)[]): Promise<readonly string[]> {
  const text = documents.map((one) => (typeof one === 'string' ? one : JSON.stringify(one))).join('\n---\n');
  await user.page.getByLabel('The object as YAML').fill(text);
  await user.button('Dry run').click();
  const results = user.page.getByLabel('Results').locator('p');
  await results.first().waitFor();
  return results.allTextContents();
}

test('a page recovers when its first requests fail', async (t) => {
  const user = await visitor(t, 'first');
  await user.apply(configMap('prices', 'loaded'));
  const recover = await user.fail(/\/scope$/);
  for (const url of [/\/k8s\/apis$/, /configmaps\/prices$/, /\/events\?/]) await user.fail(url, 1);
  let hasEvents = false;
  user.page.on('response', (response) => {
    hasEvents ||= response.ok() && response.url().includes('/events?');
  });
  await user.open('/object/core/v1/configmaps/first/prices');
  await user.sees('Cannot load the cluster, retrying: the API server is busy');
  await recover();
  await seesAfterRetry(user, 'Metadata');
  // The events are requested, and fail, only once the object is shown.
  await eventually('the events are read again', () => hasEvents);
  await user.page.locator('.problem').first().waitFor({ state: 'detached' });
});

test('a slow response is awaited, and the one before it shows its age', async (t) => {
  const user = await visitor(t, 'late');
  const report = (summary: string) => ({ json: { summary, findings: [], skipped: [] } });
  await user.page.route(/\/findings\//, (route) => route.fulfill(report('first answer')));
  await user.apply(deployment('web:1', { replicas: 0 }));
  await user.open('/object/apps/v1/deployments/late/web');
  await user.sees('first answer');

  const late = Promise.withResolvers<void>();
  let held = 0;
  await user.page.route(/\/findings\//, async (route) => {
    held++;
    await late.promise;
    await route.fulfill(report('late answer'));
  });
  await user.page.clock.fastForward(4_000);
  await eventually('it asks again', () => held > 0);
  await user.page.clock.fastForward(40_000);
  await user.sees(/The data shown is up to [4-9]\ds old/);

  // Not even a change of the object starts another request.
  await user.apply({ ...deployment('web:1', { replicas: 0 }), metadata: { name: 'web', labels: { changed: 'yes' } } });
  await user.sees('changed=yes');
  assert.equal(held, 1);
  late.resolve();
  await user.sees('late answer');
  await user.page.locator('.banner').waitFor({ state: 'detached' });
});

test('a read whose connection is dead is repeated', slow, async (t) => {
  const user = await visitor(t, 'dead');
  await user.apply(configMap('prices'));
  await user.delay(/\/k8s\/.*configmaps\?/);
  await user.open('/list/core/v1/configmaps?ns=dead');
  await user.page.getByRole('status').getByText('Loading…').waitFor();
  await seesAfterRetry(user, 'prices');
});

test('a list whose watch fails shows its age, and catches up', slow, async (t) => {
  const user = await visitor(t, 'unwatched');
  const watch = Promise.withResolvers<WebSocketRoute>();
  let isDown = false;
  await user.page.routeWebSocket(/configmaps/, (route) => (isDown ? route.close() : watch.resolve(route)));
  await user.open('/list/core/v1/configmaps?ns=unwatched');
  const route = await watch.promise;
  isDown = true;
  await route.close();
  await user.sees(/The data shown is up to \d+s old/);
  await assertAccessible(user.page);

  await user.apply(configMap('prices'));
  await seesAfterRetry(user, 'prices');
});

test('a page whose code fails to load reloads', slow, async (t) => {
  const user = await visitor(t, 'code');
  await user.apply(configMap('prices'));
  await user.open('/object/core/v1/configmaps/code/prices');
  await user.sees('Metadata');
  const recover = await user.fail(/\.js$/);
  await user.link('YAML').click();
  await user.sees('A part of the dashboard failed to load');
  await recover();
  await user.sees('kind: ConfigMap');
});

test('a page whose code keeps failing reloads once, and then pauses', slow, async (t) => {
  const user = await visitor(t, 'broken');
  const { page } = user;
  await user.apply(configMap('prices'));
  const requested: string[] = [];
  page.on('request', (request) => requested.push(request.url()));
  await user.open('/object/core/v1/configmaps/broken/prices');
  await user.sees('Metadata');
  // Only the code that the first view has not loaded fails, so that the page starts again.
  const loaded = [...requested];
  await page.route(
    ({ href }) => href.endsWith('.js') && !loaded.includes(href),
    (route) => route.fulfill({ status: 503 }),
  );
  const reloaded = page.waitForEvent('load');
  await user.link('YAML').click();
  await reloaded;
  await user.sees('A part of the dashboard failed to load');

  const reloads = requestsOf(user, /\/object\//);
  const heartbeats = requestsOf(user, /\/k8s\/version$/);
  await eventually('several intervals pass', async () => {
    await page.clock.fastForward(5_000);
    return heartbeats.count > 3;
  });
  assert.equal(reloads.count, 0);
});

test('the map takes the pods that are stuck from the diagnosis of Problems, and requests no other', slow, async (t) => {
  const user = await visitor(t, 'stuck');
  const affected = [{ apiVersion: 'v1', kind: 'Pod', namespace: 'stuck', name: 'web' }];
  const finding = { id: 'a', reason: 'Stuck', cause: 'stuck', chain: [], affected, evidence: [], fix: { text: 'wait' } };
  const answer = Promise.withResolvers<void>();
  let requests = 0;
  await user.page.route(/\/findings$/, async (route) => {
    if (++requests > 1) return;
    await answer.promise;
    await route.fulfill({ json: { summary: '1 problem', findings: [finding], skipped: [] } });
  });
  await user.dashboard.call('apply', [{ apiVersion: 'v1', kind: 'Node', metadata: { name: 'idle' } }]);
  t.after(() => send(user, 'DELETE', '/api/v1/nodes/idle'));
  const spec = { ...deployment('web:1').spec.template.spec, nodeName: 'idle' };
  await user.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
  const waiting = {
    name: 'web',
    image: 'web:1',
    imageID: '',
    ready: false,
    restartCount: 0,
    state: { waiting: { reason: 'ContainerCreating' } },
  };
  const body = { ...(await send(user, 'GET', 'pods/web')), status: { phase: 'Pending', containerStatuses: [waiting] } };
  await user.dashboard.client.request({ method: 'PUT', path: '/api/v1/namespaces/stuck/pods/web/status', body });

  await user.open('/');
  await user.page.locator('.pod.pending[title^="Pod stuck/web"]').waitFor();
  await eventually('it requests the diagnosis', () => requests > 0);
  answer.resolve(); // Only the first request gets a response, and both views show it.
  await user.sees('1 problem');
  await user.page.locator('.pod.failing[title^="Pod stuck/web"]').waitFor();
});

test('a search and Save cover the pods that can be read, and a retry reads only the other', slow, async (t) => {
  const user = await visitor(t, 'searched');
  await user.apply(deployment('web:1', { replicas: 2 }));
  const running = async () => (await send(user, 'GET', 'pods?fieldSelector=status.phase=Running')).items;
  await eventually('both pods run', async () => (await running()).length === 2);
  const [dead, alive] = ((await running()) as readonly KubernetesObject[]).map(({ metadata }) => metadata.name);
  const wholeLog = (pod = '[^/]+') => new RegExp(`/pods/${pod}/log\\?container=web&timestamps=true&previous=false$`);
  await user.page.route(wholeLog(), (route) =>
    route.fulfill({ body: `2026-01-01T00:00:00Z needle of ${route.request().url().split('/').at(-2)}\n` }),
  );
  const recover = await user.fail(wholeLog(dead));
  const reads = requestsOf(user, wholeLog(alive));
  await user.open('/object/apps/v1/deployments/searched/web?tab=logs');
  await user.page.getByLabel('Search the log').fill('needle');
  await user.sees(`needle of ${alive}`);
  await user.sees(`Cannot read the whole log of ${dead}: the API server is busy`);
  await user.button('Save').click();
  await user.sees('The saved file is incomplete.');

  const before = reads.count;
  await recover();
  await seesAfterRetry(user, '2 lines in the whole log');
  assert.equal(reads.count, before);
});

test('Run now spares a CronJob that has replaced the one that was shown', slow, async (t) => {
  const user = await visitor(t, 'run');
  const path = '/apis/batch/v1/namespaces/run';
  const template = { spec: { ...deployment('web:1').spec.template.spec, restartPolicy: 'Never' } };
  const spec = { schedule: '@yearly', jobTemplate: { spec: { template } } };
  const cronJob = { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'report' }, spec };
  await user.apply(cronJob);
  await user.page.routeWebSocket(/cronjobs/, () => {}); // The page does not learn of the replacement.
  await user.open('/object/batch/v1/cronjobs/run/report');
  await user.button('Run now').waitFor();
  const replaced = Promise.withResolvers<void>();
  await user.page.route(/cronjobs\/report$/, (route) => replaced.promise.then(() => route.continue()));
  await user.button('Run now').click();
  await send(user, 'DELETE', `${path}/cronjobs/report`);
  await user.apply(cronJob);
  replaced.resolve();
  await user.sees('No Job was started');
  assert.deepEqual((await send(user, 'GET', `${path}/jobs`)).items, []);

  await user.page.reload();
  await user.button('Run now').click();
  await user.page.getByRole('heading', { name: 'Job report-manual-' }).waitFor();
});

test('Enter opens the row or the search result that was chosen, after another has appeared before it', slow, async (t) => {
  const user = await visitor(t, 'keys');
  const { page } = user;
  await user.apply(configMap('b-fares'), configMap('c-fares'));
  await user.open('/list/core/v1/configmaps?ns=keys');
  await user.link('b-fares').waitFor();
  await page.locator('.rows').press('j');
  await user.apply(configMap('a-fares'));
  await user.link('a-fares').waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'ConfigMap b-fares' }).waitFor();

  await page.goBack();
  await user.link('a-fares').focus();
  await user.apply(configMap('0-fares'));
  await user.link('0-fares').waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'ConfigMap a-fares' }).waitFor();

  await page.getByLabel('Find anything').fill('fares ');
  await page.getByRole('option', { name: 'c-fares' }).waitFor();
  for (const name of ['a-fares', 'b-fares']) {
    await page.keyboard.press('ArrowDown');
    await page.getByRole('option', { name, selected: true }).waitFor();
  }
  await user.apply(configMap('fares'));
  await page.getByRole('option', { name: 'ConfigMap fares' }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'ConfigMap b-fares' }).waitFor();

  await page.getByLabel('Find anything').fill('nothing-like-this');
  await user.sees(/^No results$/);
});

test('Delete and Scale spare an object that has replaced the one that was shown', slow, async (t) => {
  const user = await visitor(t, 'replaced');
  const path = '/apis/apps/v1/namespaces/replaced/deployments/web';
  await user.apply(deployment('web:1', { replicas: 0 }));
  await user.open('/object/apps/v1/deployments/replaced/web');
  for (const [action, answer] of [
    ['Scale', '3'],
    ['Delete', ''],
  ] as const) {
    await user.button(action).waitFor();
    const question = user.page.waitForEvent('dialog');
    const click = user.button(action).click();
    const dialog = await question;
    await send(user, 'DELETE', path);
    await user.apply(deployment('web:2', { replicas: 0 }));
    const response = user.page.waitForResponse((one) => one.request().method() !== 'GET');
    await dialog.accept(answer);
    await click;
    assert.equal((await response).status(), 409);
    assert.equal((await send(user, 'GET', path)).spec.replicas, 0);
    await user.page.reload();
  }

  user.page.once('dialog', (dialog) => void dialog.accept());
  await user.button('Delete').click();
  await user.page.getByRole('heading', { name: 'Deployments' }).waitFor();
  await assert.rejects(send(user, 'GET', path), { code: 404 });
});

test('Drain evicts the pods that it has listed, and spares one that has replaced them', slow, async (t) => {
  const user = await visitor(t, 'drained');
  const { spec } = deployment('web:1').spec.template;
  const pod = (name: string, nodeName: string) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { ...spec, nodeName },
  });
  await user.dashboard.call('apply', [{ apiVersion: 'v1', kind: 'Node', metadata: { name: 'old' } }]);
  t.after(() => send(user, 'DELETE', '/api/v1/nodes/old'));
  await user.apply(pod('listed', 'old'), pod('moved', 'old'));
  const evict = await user.delay(/moved\/eviction/);
  await user.open('/object/core/v1/nodes/-/old');
  user.page.once('dialog', (dialog) => void dialog.accept());
  await user.button('Drain').click();
  await user.sees('2 of 2: drained/moved');

  // The reload for code that failed to load waits for the drain.
  const reloads = requestsOf(user, /\/object\//);
  const checks = requestsOf(user, /\/healthz$/);
  await user.fail(/\.js$/);
  await user.link('YAML').click();
  await user.sees('A part of the dashboard failed to load');
  await eventually('it considers a reload repeatedly', async () => {
    await user.page.clock.fastForward(5_000);
    return checks.count > 2;
  });
  assert.equal(reloads.count, 0);
  await user.fail(/\/healthz$/); // Keeps the result on the page.

  await send(user, 'DELETE', 'pods/moved?gracePeriodSeconds=0');
  await user.apply(pod('moved', 'node-1'));
  evict();
  await user.sees('Evicted 1 pod; 1 had already left the node');

  const { items } = await send(user, 'GET', 'pods');
  const staying = (items as readonly KubernetesObject[]).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  assert.deepEqual(
    staying.map(({ metadata }) => metadata.name),
    ['moved'],
  );
});

test('Restore and Restart refuse a paused Deployment, and work once it is resumed', slow, async (t) => {
  const user = await visitor(t, 'paused');
  const current = () => send(user, 'GET', '/apis/apps/v1/namespaces/paused/deployments/web');
  for (const revision of ['1', '2']) {
    await user.apply(deployment(`web:${revision}`, { replicas: 0 }));
    await eventually(
      'it rolls out',
      async () => (await current()).metadata.annotations['deployment.kubernetes.io/revision'] === revision,
    );
  }
  await user.apply(deployment('web:2', { replicas: 0, paused: true }));
  await user.open('/object/apps/v1/deployments/paused/web?tab=revisions');
  await user.button('Restore').click();
  await user.page.getByRole('alert').getByText('kubectl rollout resume -n paused deployment/web').waitFor();
  await user.button('Restart').click();
  await user.page.getByRole('status').getByText('Deployment web is paused').waitFor();
  assert.equal((await current()).metadata.generation, 3);

  await user.apply(deployment('web:2', { replicas: 0, paused: false }));
  await user.button('Restore').click();
  await eventually('it is restored', async () => (await current()).spec.template.spec.containers[0].image === 'web:1');
  await user.button('Restart').click();
  await user.sees('Requested a restart.');
});

test("the buttons stay in place after Kill on the store's leader", slow, async (t) => {
  const user = await visitor(t, 'kill');
  const { page } = user;
  let isKilled = false;
  const process = (component: string) => {
    const isUp = !isKilled || component !== 'store';
    const role = isUp && component !== 'apiserver' ? 'leader' : '';
    return { name: `${component}-1`, component, host: 'control-plane-1', role, pid: Number(isUp), healthy: isUp, wanted: true };
  };
  const components = () =>
    isKilled ? ['store', 'apiserver'] : ['store', 'apiserver', 'scheduler', 'controller-manager', 'kubelet', 'proxy', 'dns'];
  await page.route('**/lab/processes', (route) => route.fulfill({ json: { processes: components().map(process) } }));
  await page.route('**/lab/hosts', (route) => route.fulfill({ json: { hosts: [] } }));
  await page.route('**/kill', (route) => {
    isKilled = true;
    return route.fulfill({ status: 503, json: { message: 'The connection was lost' } });
  });

  const places = () => Promise.all(['Kill', 'Stop'].map((name) => user.button(`${name} store-1`).boundingBox()));
  for (const path of ['/', '/lab']) {
    isKilled = false;
    await user.open(path);
    if (path === '/') await page.getByRole('button', { name: '(store-1, healthy)' }).click();
    await user.button('Kill store-1').hover();
    const before = await places();
    await user.button('Kill store-1').click();
    await user.sees('starting');
    await user.sees('The connection was lost');
    assert.deepEqual(await places(), before);

    await page.mouse.move(0, 0);
    await eventually('they return to their process', async () => assert.notDeepEqual(await places(), before));
  }
});

test('Raft names the member for which others have voted, while that does not respond', slow, async (t) => {
  const user = await visitor(t, 'raft');
  const state = { id: 'b2', role: 'follower', term: 2, votedFor: 'a1', log: { last: 1, committed: 1 }, match: {} };
  const json = [
    { name: 'store-1', address: 'a' },
    { name: 'store-2', address: 'b', state },
  ];
  await user.page.route('**/raft/members', (route) => route.fulfill({ json }));
  await user.open('/raft');
  await user.sees('voted for store-1');
});

test('a dry run accepts objects that need an earlier one of the manifest, and still finds their mistakes', slow, async (t) => {
  const user = await visitor(t, 'dry');
  await user.open('/create?ns=dry');
  const inFresh = (name: string, namespace = 'fresh') => ({ ...configMap(name), metadata: { name, namespace } });
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const results = await dryRun(
    user,
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fresh' } },
    inFresh('prices'),
    inFresh('Bad_Name'),
    inFresh('lost', 'absent'),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'robot' } },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'job' },
      spec: { serviceAccountName: 'robot', containers: [{ name: 'a', image: 'a' }] },
    },
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'boats.example.com' },
      spec: { group: 'example.com', scope: 'Cluster', names: { kind: 'Boat', plural: 'boats' }, versions },
    },
    { apiVersion: 'example.com/v1', kind: 'Boat', metadata: { name: 'ark' } },
  );
  const expected = [
    /^Namespace fresh can be created\.$/,
    /^ConfigMap fresh\/prices can be created\. .* until Namespace fresh exists/,
    /^ConfigMap Bad_Name: .*Invalid value/,
    /^ConfigMap lost: namespaces "absent" not found/,
    /^ServiceAccount dry\/robot can be created\.$/,
    /^Pod dry\/job can be created\. .* until ServiceAccount robot exists/,
    /^CustomResourceDefinition boats.example.com can be created/,
    /^Boat ark can be created/,
  ];
  for (const [index, pattern] of expected.entries()) assert.match(results[index] ?? '', pattern);
});

test('Create and the editor refuse a Secret from which YAML drops a value', slow, async (t) => {
  const user = await visitor(t, 'dropped');
  const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: env, namespace: dropped}\nstringData:\n  P: !abc123\n';
  await user.open('/create');
  assert.match((await dryRun(user, secret)).join(), /would lose a value|no value for a Secret/);

  await user.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'env' } });
  user.page.once('dialog', (dialog) => void dialog.accept());
  await user.open('/object/core/v1/secrets/dropped/env?tab=yaml');
  await user.page.getByLabel('The object as YAML').fill(secret);
  await user.button('Dry run').click();
  await user.page
    .getByRole('alert')
    .getByText(/would lose a value|no value for a Secret/)
    .waitFor();
});

test('a malformed URL gets the dashboard, which has no such page', slow, async (t) => {
  const user = await visitor(t, 'malformed');
  await user.open('/object/core/v1/pods/default/100%');
  await user.sees('Page not found.');
  await user.link('Overview').waitFor();
});

test("Changes is in the order of the changes, by the cluster's clock, and keeps its period", slow, async (t) => {
  const user = await visitor(t, 'order');
  const { page } = user;
  const lines = () => page.locator('.changes summary').allTextContents();
  const pods = async () => (await send(user, 'GET', 'pods')).items;
  await user.apply(deployment('web:1'));
  await eventually('a pod runs', async () => (await pods())[0].status.phase === 'Running');
  await user.apply(configMap('prices'));
  await send(user, 'DELETE', `pods/${(await pods())[0].metadata.name}?gracePeriodSeconds=0`);
  await eventually('another runs', async () => (await pods())[0].status.phase === 'Running');

  await page.clock.setSystemTime(Date.now() + 11 * 60_000);
  const request = page.waitForRequest(/history\/changes.*namespace=order/);
  await user.open('/changes?ns=order');
  const periodMs = Date.now() - Number(new URL((await request).url()).searchParams.get('at'));
  assert.ok(Math.abs(periodMs - 600_000) < 30_000, `it asks for ${periodMs} ms`);
  await user.sees('new Deployment order/web');
  const [first = '', second = ''] = await lines();
  assert.match(first, /^\d\d:\d\d:\d\d new ConfigMap order\/prices$/);
  assert.match(second, /^\d\d:\d\d:\d\d new Deployment order\/web$/);

  await page.getByLabel('Minutes to look back').press('ArrowRight');
  await page.reload();
  await user.sees('new ConfigMap order/prices');
  await send(user, 'DELETE', 'configmaps/prices');
  await user.link('Changes').click();
  await user.sees('came and went ConfigMap order/prices');
  await user.sees('in the last 11 minutes');
  assert.match((await lines())[0] ?? '', /^\d\d:\d\d:\d\d came and went ConfigMap order\/prices$/);
});

test('Changes retries a failed request, and then only what was not compared, for the same period', slow, async (t) => {
  const user = await visitor(t, 'retried');
  const url = /history\/changes.*namespace=retried/;
  await user.apply(configMap('prices'), deployment('web:1', { replicas: 0 }), {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'env' },
  });
  const kinds = [
    { resource: { group: '', kind: 'ConfigMap', plural: 'configmaps' }, changes: [], gap: { message: 'busy' } },
    { resource: { group: '', kind: 'Pod', plural: 'pods' }, changes: [{ kind: 'new', after: { metadata: { name: 'kept' } } }] },
  ];
  const starts: (string | null)[] = [];
  await user.page.route(url, (route) => {
    const count = starts.push(new URL(route.request().url()).searchParams.get('at'));
    if (count === 1) return route.fulfill({ status: 503 });
    if (count === 2) return route.fulfill({ json: { since: { atMs: 1 }, kinds, unavailable: ['apps/v1'] } });
    return route.continue();
  });
  await user.open('/changes?ns=retried');
  await user.sees('were not compared, retrying: busy');
  await user.sees('The API apps/v1 was not compared');
  await user.page.clock.fastForward(16_000);
  for (const line of ['ConfigMap retried/prices', 'Deployment retried/web', 'Pod kept']) await user.sees(`new ${line}`);
  assert.equal(await user.page.getByText('Secret retried/env').count(), 0);
  assert.deepEqual(starts.slice(2), [starts[1]]);
  assert.equal(await user.page.locator('.problem').count(), 0);
});

test('a deleted object loses its summary and actions, and links to its last content, as Changes does', slow, async (t) => {
  const user = await visitor(t, 'deleted');
  const { page } = user;
  const seesLastContent = async () => {
    await user.link('Earlier content').click();
    await page.getByLabel('Earlier version').getByText('level: last').waitFor();
  };
  await user.apply(configMap('prices'));
  await user.open('/object/core/v1/configmaps/deleted/prices');
  await user.button('Delete').waitFor();
  await user.apply(configMap('prices', 'last'), configMap('other'));
  const asked = page.waitForResponse(/history\/changes/);
  await send(user, 'DELETE', 'configmaps/prices');
  await user.sees('ConfigMap prices was not found.');
  assert.deepEqual([await user.button('Delete').count(), await page.locator('.summary').count()], [0, 0]);
  assert.doesNotMatch(await (await asked).text(), /"other"/);
  await seesLastContent();

  await send(user, 'DELETE', '/api/v1/namespaces/deleted');
  await user.link('Changes').click();
  await page.getByLabel('Namespace').selectOption({ label: 'deleted (deleted)' });
  await page.getByText('came and went ConfigMap deleted/prices').click();
  await assertAccessible(page);
  await seesLastContent();
});
