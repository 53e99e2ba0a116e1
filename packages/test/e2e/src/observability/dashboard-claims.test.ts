// @test tier=all cluster=small process=dashboard

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { eventually, fileRequires, releaseRun, requires } from '@flotilla/testing';
import type { Page } from 'playwright-core';
import { assertAccessible } from '../harness/accessibility.ts';
import { dashboardRequirements, desktop, phone, Visitor } from '../harness/dashboard.ts';
import { toolsImage } from '../harness/tools-image.ts';

const { after, before, test } = fileRequires(...dashboardRequirements);

let user: Visitor;
let page: Page;
const kubectl = (...args: string[]) => user.cluster.kubectl(args);

before(async () => {
  user = await Visitor.signedIn('claims');
  page = user.page;
});
after(async () => {
  await user?.leave();
  await user?.cluster.wipe();
  assert.deepEqual(user?.errors, []);
});

const names = () => page.locator('tbody a').allTextContents();
const hourMs = 3_600_000;

/** Fails unless the text is on a phone's screen, and not cut off by its cell. */
async function assertReadable(text: string | RegExp): Promise<void> {
  const cell = page.getByRole('cell').filter({ hasText: text }).first();
  await eventually(`${text} is readable`, async () => {
    const box = await cell.boundingBox();
    assert.ok(box !== null && box.x + box.width <= phone.width && box.y + box.height <= phone.height, JSON.stringify(box));
    assert.ok(await cell.evaluate((element) => element.scrollHeight <= element.clientHeight));
  });
}

test('Changes lists objects of any kind, also one that came and went, with its last content', async () => {
  await kubectl('create', 'secret', 'generic', 'brief', '--from-literal=password=hunter2');
  await kubectl('label', 'secret', 'brief', 'stage=last');
  await kubectl('delete', 'secret', 'brief');
  await kubectl('create', 'quota', 'limits', '--hard=secrets=9');
  await kubectl('create', 'clusterrolebinding', 'claims', '--clusterrole=view', '--user=nobody');
  await user.link('Changes').click();
  await user.sees('new ResourceQuota claims/limits');
  await user.sees('new ClusterRoleBinding claims');
  await page.getByText('came and went Secret claims/brief').click();
  await user.sees('stage: last');
  await user.sees('password: (hidden)');
  assert.equal(await page.locator('.problem, .notice').count(), 0);
  await kubectl('delete', 'clusterrolebinding', 'claims');
});

test("History hides a Secret's values, and shows nothing under a time to which it does not belong", async () => {
  await kubectl('create', 'secret', 'generic', 'past', '--from-literal=password=hunter2');
  await user.open(`/object/core/v1/secrets/claims/past?at=${Date.now()}`);
  await user.sees('password: (hidden)');
  await user.button('Show values').click();
  await user.sees(btoa('hunter2'));

  const slider = page.getByLabel('Point in time');
  await page.route(/history\/revision/, (route) => route.fulfill({ status: 503, body: 'no answer' }));
  await slider.press('ArrowLeft');
  await user.sees('no answer');
  assert.equal(await page.getByLabel('Earlier version').count(), 0);
  await page.unroute(/history\/revision/);

  await slider.press('Home');
  await user.sees('This is the oldest time that the cluster keeps');
  assert.ok(Number(await slider.inputValue()) > -3_000, 'the slider moves to the time that is shown');
});

test('Events are in the order of time, their ages move, and a phone shows each whole', async () => {
  await kubectl('create', 'namespace', 'claims-events');
  const message = 'Back-off pulling image "registry.example.com/shop/site:latest", because the registry refuses the connection';
  const items = [660, 6, 250, 19].map((seconds) => ({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: `e${seconds}` },
    involvedObject: { kind: 'Pod', name: `pod-${seconds}`, namespace: 'claims-events' },
    lastTimestamp: new Date(Date.now() - seconds * 1_000).toISOString(),
    message,
  }));
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  await user.cluster.kubectl(['create', '-n', 'claims-events', '-f', '-'], { stdin });
  await user.open('/list/core/v1/events?ns=claims-events');
  await user.sees('pod/pod-6');
  assert.deepEqual(await page.getByText(/^pod\//).allTextContents(), ['pod/pod-6', 'pod/pod-19', 'pod/pod-250', 'pod/pod-660']);

  const [first] = await names();
  await eventually('the age moves', async () => assert.notEqual((await names())[0], first));
  await page.setViewportSize(phone);
  for (const text of ['pod/pod-6', message]) await assertReadable(text);
  await assertAccessible(page);
  await page.setViewportSize(desktop);
  await kubectl('delete', 'namespace', 'claims-events', '--wait=false');
});

test('a click on Age sorts pods by time, and the ages of Jobs move', requires(releaseRun), async () => {
  // A pod's time of creation cannot be set, so the rows are put into the API's response.
  const rows = Object.entries({ '11m': 660, '19s': 19, '4m10s': 250, '6s': 6 }).map(([age, seconds]) => {
    const creationTimestamp = new Date(Date.now() - seconds * 1_000).toISOString();
    const metadata = { name: `aged-${age}`, uid: age, namespace: 'claims', creationTimestamp };
    return { cells: [metadata.name, '1/1', 'Running', '0', age], object: { metadata } };
  });
  await page.route(
    /\/k8s\/api\/v1\/namespaces\/claims\/pods\?/,
    async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), rows } }),
    { times: 1 },
  );
  await user.open('/list/core/v1/pods?ns=claims&q=aged');
  const youngestFirst = ['aged-6s', 'aged-19s', 'aged-4m10s', 'aged-11m'];
  for (const order of [youngestFirst, youngestFirst.toReversed()]) {
    await user.button('Age').click();
    await eventually('the pods are sorted', async () => assert.deepEqual(await names(), order));
  }

  await kubectl('create', 'job', 'waiting', '--image=none');
  await kubectl('patch', 'job', 'waiting', '-p', '{"spec":{"suspend":true}}');
  await user.open('/list/batch/v1/jobs?ns=claims');
  const age = page
    .getByRole('row', { name: /^waiting Suspended/ })
    .getByRole('cell')
    .last();
  const first = await age.textContent();
  assert.match(first ?? '', /^\d+s$/);
  await eventually('the age moves', async () => assert.notEqual(await age.textContent(), first));
});

test("a Service's summary follows its pods, and a filter selects labels exactly", async () => {
  const run = (name: string, app: string) =>
    kubectl('run', name, '--image=none', `--labels=app=${app}`, '--overrides={"spec":{"schedulerName":"none"}}');
  await kubectl('create', 'service', 'clusterip', 'web', '--tcp=80');
  await run('old', 'web');
  await run('hook', 'webhook');
  await user.open('/object/core/v1/services/claims/web');
  const related = (name: string) => page.getByLabel('Relations').getByRole('link', { name: `Pod ${name}` });
  await related('old').waitFor();
  await run('new', 'web');
  await kubectl('delete', 'pod', 'old');
  await related('new').waitFor();
  await related('old').waitFor({ state: 'detached' });

  await user.open('/list/core/v1/pods?ns=claims');
  await user.type(page.getByLabel('Filter'), 'app=web');
  await eventually('one pod matches', async () => assert.deepEqual(await names(), ['new']));
});

test('a restored revision keeps its own change cause', requires(releaseRun), async () => {
  const cause = (text: string) => kubectl('annotate', 'deployment/site', `kubernetes.io/change-cause=${text}`, '--overwrite');
  const history = () => kubectl('rollout', 'history', 'deployment/site');
  await kubectl('create', 'deployment', 'site', '--image=site:1', '--replicas=0');
  await cause('good');
  await eventually('the cause is recorded', async () => assert.match(await history(), /^1 +good/m));
  await kubectl('set', 'image', 'deployment/site', 'site=site:2');
  await cause('broken');
  await eventually('the cause is recorded', async () => assert.match(await history(), /^2 +broken/m));

  await user.open('/object/apps/v1/deployments/claims/site?tab=revisions');
  await user.button('Restore').click();
  await eventually('each has its cause', async () => assert.match(await history(), /^2 +broken\s+3 +good/m));
});

test('a log opens at its newest line and follows, and its search and Save cover all of it', async () => {
  const side = 'until [ -e /tmp/go ]; do sleep 0.2; done; printf "\\033[31mlater\\033[0m\\n"; sleep 3600';
  await user.runPod('chatty', { app: 'echo ERROR first; seq 2000; sleep 3600', side });
  await user.open('/object/core/v1/pods/claims/chatty?tab=logs');
  const last = page.locator('[role=log] > div').last();
  const showsLast = (text: RegExp) =>
    eventually(`${text} is in view`, async () => {
      assert.match((await last.textContent()) ?? '', text);
      assert.ok(((await last.boundingBox())?.y ?? Number.NaN) < (page.viewportSize()?.height ?? 0));
    });
  await showsLast(/^\d\d:\d\d:\d\d 2000$/);
  await page.setViewportSize(phone);
  await kubectl('wait', '--for=condition=Ready', 'pod/chatty');
  await kubectl('exec', 'chatty', '-c', 'side', '--', 'touch', '/tmp/go');
  await showsLast(/^side\d\d:\d\d:\d\d later$/);
  await page.setViewportSize(desktop);

  const download = page.waitForEvent('download');
  await user.button('Save').click();
  const saved = (await readFile(await (await download).path(), 'utf8')).trimEnd().split('\n');
  assert.deepEqual([saved.length, saved[0], saved.at(-1)], [2002, 'app ERROR first', 'side later']);

  await user.type(page.getByLabel('Search the log'), 'error');
  await user.sees('1 line in the whole log');
  await showsLast(/ERROR first$/);
});

test("a phone shows a pod's name with its memory, and stopped metrics get a notice", requires(releaseRun), async () => {
  await user.runPod('measured-pod-with-a-rather-long-name-6d5f7c9b8d-x2x4z', { app: 'sleep 3600' });
  await user.open('/list/core/v1/pods?ns=claims&q=measured');
  const memory = page.getByRole('cell', { name: /^\d+Mi$/ });
  await memory.waitFor({ timeout: 120_000 });
  await page.setViewportSize(phone);
  for (const text of ['measured-pod', /^\d+Mi$/]) await assertReadable(text);
  await page.setViewportSize(desktop);

  const { name } = await user.cluster.process(({ component }) => component === 'metrics');
  await user.cluster.flotilla('stop', name);
  try {
    await page.getByText('CPU and memory are unknown').waitFor({ timeout: 120_000 });
    assert.equal(await memory.count(), 0);
    await user.link('Overview').click();
    await user.sees('CPU and memory are unknown');
    await user.open('/object/core/v1/services/kube-system/metrics-server');
    await page.getByText('Start the metrics processes').waitFor({ timeout: 120_000 });
    assert.equal(await page.getByText('add a selector').count(), 0);
  } finally {
    await user.cluster.flotilla('start', name);
  }
});

test('Raft events have local times, and the newest comes first', requires(releaseRun), async () => {
  let term = 0;
  const members = () => [{ address: 'a', state: { id: '1', role: 'leader', term: ++term, votedFor: '1', log: {}, match: {} } }];
  await page.route('**/raft/members', (route) => route.fulfill({ json: members() }));
  await page.clock.setFixedTime(12 * hourMs);
  await user.open('/raft');
  await user.sees(/^17:30:00\.0 a is leader/);
  assert.match(await page.getByRole('log').innerText(), /^\S+ a is leader in term (\d+)\n\S+ a voted for a in term \1\b/);
});

test("on a phone, the top bar's buttons share one line", requires(releaseRun), async (t) => {
  await user.open('/create');
  await page.setViewportSize(phone);
  t.after(() => page.setViewportSize(desktop));
  await user.button('Menu').waitFor();
  const [first, last] = await Promise.all(['Menu', 'Sign out'].map((name) => user.button(name).boundingBox()));
  assert.equal(last?.y, first?.y);
});

test('a shell outlasts a visit to another tab and to another container', requires(releaseRun), async () => {
  await user.runPod('shell', { app: 'sleep 3600', side: 'sleep 3600' });
  await kubectl('wait', '--for=condition=Ready', 'pod/shell');
  await user.open('/object/core/v1/pods/claims/shell?tab=terminal');
  const screenOf = (name: string) => page.frameLocator(`iframe[title="Terminal in ${name}"]`).locator('.xterm-rows');
  await screenOf('app').getByText('#').first().waitFor();
  await page.keyboard.type('kept=$((6*7)); echo set-$kept; sleep 888\n');
  await screenOf('app').getByText('set-42').waitFor();

  await page.getByLabel('Container', { exact: true }).selectOption('side');
  await screenOf('side').getByText('#').first().waitFor();
  await user.button('Reconnect').click();
  await page.getByLabel('Container', { exact: true }).selectOption('app');
  await user.link('Logs').click();
  await page.getByRole('log').waitFor();
  assert.equal(await page.locator('iframe:visible').count(), 0);

  await user.link('Terminal').click();
  await page.frameLocator('iframe:visible').locator('textarea:focus').waitFor({ state: 'attached' });
  await page.keyboard.press('Control+c');
  await screenOf('app').getByText('^C').waitFor();
  await page.keyboard.type('echo still-$kept\n');
  await screenOf('app').getByText('still-42').waitFor();
});

test('the map draws a pod whose ConfigMap volume is missing as failing, until that exists', requires(releaseRun), async () => {
  const mount = { name: 'settings', mountPath: '/settings' };
  const spec = {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'app', image: toolsImage, command: ['sleep', '3600'], volumeMounts: [mount] }],
    volumes: [{ name: 'settings', configMap: { name: 'late' } }],
  };
  const stdin = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'unmounted' }, spec });
  await user.cluster.kubectl(['create', '-f', '-'], { stdin });
  await user.open('/');
  await page.locator('.pod.failing[title^="Pod claims/unmounted"]').waitFor();
  await kubectl('create', 'configmap', 'late');
  await page.locator('.pod.running[title^="Pod claims/unmounted"]').waitFor();
});
