// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { encodeTraffic, siteTraffic } from '@flotilla/api';
import { createSignInLink } from '@flotilla/client/sign-in-link';
import { eventually, fileRequires, flotillaBundle } from '@flotilla/testing';
import { assertAccessible } from '../harness/accessibility.ts';
import { output } from '../harness/command.ts';
import { phone } from '../harness/dashboard.ts';
import { chromium, SimulatedVisitor } from '../harness/simulated-dashboard.ts';

const { test } = fileRequires(chromium);

async function visitor(t: TestContext, namespace: string): Promise<SimulatedVisitor> {
  const user = await SimulatedVisitor.signedIn(namespace);
  t.after(async () => {
    await user.leave();
    assert.deepEqual(user.errors, []);
  });
  return user;
}

function deployment(name: string, { replicas = 1, image = 'app:1', annotations = {} } = {}) {
  const labels = { app: name };
  const containers = [{ name: 'main', image, readinessProbe: { tcpSocket: { port: 80 } } }];
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name, annotations }, spec };
}

function flotilla({ dashboard, namespace }: SimulatedVisitor, ...args: readonly string[]): Promise<string> {
  return output(process.execPath, [flotillaBundle, ...args, '-n', namespace, '--kubeconfig', dashboard.kubeconfig]);
}

test('the overview begins with the application that crashes, and `releases` agrees with the list', async (t) => {
  const user = await visitor(t, 'many');
  const marked = (name: string, replicas: number) =>
    deployment(name, { replicas, annotations: { 'flotilla.local/application': `many/${name}` } });
  await user.dashboard.call('setPodFate', { namespace: 'many', labels: { app: 'worker' } }, { exitCode: 1 });
  await user.apply(
    marked('worker', 1),
    marked('shop', 1),
    ...Array.from({ length: 28 }, (_, index) => marked(`idle-${index}`, 0)),
  );
  await eventually(
    'the crash is reported',
    async () => assert.match(await flotilla(user, 'releases'), /^worker +crashing +0\/1 /m),
    60_000,
    2_000,
  );

  await user.open('/');
  const section = user.page.getByRole('region', { name: 'Applications' });
  await section.getByText('1 of 30 applications needs attention').waitFor();
  assert.deepEqual(await section.getByRole('rowheader').allTextContents(), ['worker in many']);
  await user.link('Show all 30').click();
  await user.page.getByRole('row', { name: /^shop .*Healthy.*1 of 1/ }).waitFor();
  assert.match(await user.page.getByRole('row').nth(1).innerText(), /^worker.*Crashing/s);
  await assertAccessible(user.page);
  await user.page.setViewportSize(phone);
  assert.equal(await user.page.evaluate('document.documentElement.scrollWidth'), phone.width);

  await user.fail(/application-list/);
  await user.page.clock.fastForward(60_000);
  await user.page.getByRole('row', { name: /^shop .*Not checked/ }).waitFor();
});

test('releases that are seconds apart keep their numbers and show their changes, and their command can be copied', async (t) => {
  const user = await visitor(t, 'quick');
  await using directory = await mkdtempDisposable(join(tmpdir(), 'flotilla-quick-'));
  for (const version of [1, 2, 3]) {
    const file = join(directory.path, 'app.json');
    await writeFile(
      file,
      JSON.stringify(deployment('web', { replicas: 0, image: `example.com/app@sha256:${`${version}`.repeat(64)}` })),
    );
    await flotilla(user, 'deploy', '-f', file, '--app', 'shop');
  }

  const annotations = { 'flotilla.local/application': 'quick/shop' };
  const spec = { defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
  await user.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'web', annotations }, spec });
  const { metadata } = await user.dashboard.client.request<{ readonly metadata: { readonly uid: string } }>({
    method: 'GET',
    path: '/apis/networking.k8s.io/v1/namespaces/quick/ingresses/web',
  });
  const periods = [{ start: 20 * Math.floor(Date.now() / 20_000), requests: 9, errors: 0, strayErrors: 0, latencies: [9] }];
  await user.apply({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'traffic', annotations: { [siteTraffic.annotation]: encodeTraffic({ periods, failingAddresses: [] }) } },
    reason: siteTraffic.reason,
    involvedObject: { kind: 'Ingress', namespace: 'quick', name: 'web', uid: metadata.uid },
  });

  await user.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await user.open('/applications/quick/shop');
  const chart = user.page.getByRole('img', { name: /^Requests/ });
  let right = 0;
  for (const label of ['#1', '#2', '#3']) {
    const box = await chart.getByText(label, { exact: true }).boundingBox();
    assert.ok(box !== null && box.x >= right, label);
    right = box.x + box.width;
  }

  const card = user.page.getByRole('article', { name: 'Release 2' });
  await card.getByText(/^Changed deployment\/web: image \(now example\.com\/app@sha256:2{12}…\)$/).waitFor();
  await assertAccessible(user.page);
  await card.getByRole('button', { name: 'Copy' }).click();
  await card.getByText('Copied').waitFor();
  assert.equal(await user.page.evaluate('navigator.clipboard.readText()'), 'flotilla deploy -n quick --app=shop --rollback 2');
});

test('a Deployment and a list of pods have a total of memory', async (t) => {
  const user = await visitor(t, 'totals');
  await user.apply(deployment('web', { replicas: 2 }), deployment('db'));
  const items = await eventually(async () => {
    const path = '/api/v1/namespaces/totals/pods';
    const pods = await user.dashboard.client.request<{ readonly items: readonly { metadata: object }[] }>({
      method: 'GET',
      path,
    });
    assert.equal(pods.items.length, 3);
    return pods.items.map(({ metadata }) => ({ metadata, containers: [{ usage: { cpu: '5m', memory: '20Mi' } }] }));
  });
  await user.page.route(/metrics\.k8s\.io\/v1beta1\/namespaces\/totals\/pods$/, (route) => route.fulfill({ json: { items } }));

  await user.open('/object/apps/v1/deployments/totals/web');
  await user.sees('2 pods: memory 40 MiB, CPU 10m');
  await user.open('/list/core/v1/pods?ns=totals');
  await user.sees('60 MiB of memory in total');
  await user.page.getByLabel('Filter').fill('app=db');
  await user.sees('20 MiB of memory in total');
});

const storedToken = async ({ page }: SimulatedVisitor) => String(await page.evaluate('localStorage.getItem("flotilla-token")'));

test('Sign out ends the sessions of both links that a browser has opened', async (t) => {
  const user = await visitor(t, 'links');
  const { client, url } = user.dashboard;
  const sessions: string[] = [];
  for (let link = 0; link < 2; link++) {
    await user.page.goto(await createSignInLink(client, url));
    await user.button('Sign out').waitFor();
    const claims = JSON.parse(Buffer.from((await storedToken(user)).split('.')[1] ?? '', 'base64url').toString());
    sessions.push(claims['kubernetes.io'].secret.name);
  }
  assert.notEqual(sessions[0], sessions[1]);

  await user.button('Sign out').click();
  await user.page.getByLabel('Token').waitFor();
  // A token works only while its Secret exists, apart from the API server's cache.
  for (const name of sessions)
    await assert.rejects(
      client.request({ method: 'GET', path: `/api/v1/namespaces/flotilla-dashboard/secrets/${name}` }),
      /not found/,
    );
});

test('signing out while offline shows the sign-in form in every tab, and the next user gets a fresh page', async (t) => {
  const user = await visitor(t, 'offline');
  const other = await user.page.context().newPage();
  for (const page of [other, user.page]) {
    await page.goto(`${user.dashboard.url}/list/core/v1/configmaps?ns=offline`);
    await page.getByRole('heading', { name: 'ConfigMaps' }).waitFor();
  }
  const token = await storedToken(user);
  await user.page.evaluate('window.isEarlierPage = true');

  await user.page.context().setOffline(true);
  await user.button('Sign out').click();
  await user.sees('the server did not confirm that the session has ended');
  await other.getByLabel('Token').waitFor();
  assert.equal(await storedToken(user), 'null');

  await user.page.context().setOffline(false);
  await user.page.getByLabel('Token').fill(token);
  await user.button('Sign in').click();
  await user.button('Sign out').waitFor();
  assert.equal(await user.page.evaluate('window.isEarlierPage'), undefined);
});

test("on a workstation, the printed link signs in with the kubeconfig's certificate, and lists are live", async (t) => {
  const user = await visitor(t, 'workstation');
  const args = [flotillaBundle, 'dashboard', `--kubeconfig=${user.dashboard.kubeconfig}`, '--port=0', '--sign-in-link'];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill() && once(child, 'exit'));
  const links: string[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => line.startsWith('http://127.0.0.1:') && links.push(line));
  await eventually('it prints a link', () => links.length === 1);

  await user.page.goto(links[0] ?? '');
  await user.button('Sign out').waitFor();
  await user.page.goto(new URL('/list/core/v1/configmaps?ns=workstation', links[0]).href);
  await user.link('kube-root-ca.crt').waitFor();
  await user.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'prices' } });
  await user.link('prices').waitFor();
  assert.equal((await fetch(new URL('/k8s/api/v1/secrets', links[0]))).ok, false);

  await user.button('Sign out').click();
  await eventually('it prints the next link', () => links.length === 2);
});
