// @test tier=all cluster=small process=dashboard

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually, fileRequires, releaseRun, requires } from '@flotilla/testing';
import type { Page } from 'playwright-core';
import { assertAccessible } from '../harness/accessibility.ts';
import { dashboardRequirements, useDashboardCluster, Visitor } from '../harness/dashboard.ts';

const { after, before, test } = fileRequires(...dashboardRequirements);

let user: Visitor;
let page: Page;
const kubectl = (...args: string[]) => user.cluster.kubectl(args);

before(async () => {
  user = await Visitor.signedIn('access');
  page = user.page;
});
after(async () => {
  await user?.leave();
  await user?.cluster.wipe();
  assert.deepEqual(user?.errors, []);
});

async function stranger(t: TestContext): Promise<Visitor> {
  const visitor = await Visitor.stranger(user.cluster);
  t.after(() => visitor.leave());
  return visitor;
}

/** A token is pasted, not typed. */
async function submit({ page: { keyboard }, page: form }: Visitor, token: string): Promise<void> {
  await form.getByLabel('Token').click();
  await keyboard.press('Control+a');
  await keyboard.insertText(token);
  await keyboard.press('Enter');
}

async function tokenOf(account: string, role: string, binding = 'rolebinding'): Promise<string> {
  await kubectl('create', 'serviceaccount', account);
  await kubectl('create', binding, account, `--clusterrole=${role}`, `--serviceaccount=access:${account}`);
  return (await kubectl('create', 'token', account)).trim();
}

test("the cluster's own dashboard writes no link to its log", async () => {
  const { cluster } = await useDashboardCluster();
  assert.doesNotMatch(await readFile(join(cluster.stateDir, 'logs/dashboard.log'), 'utf8'), /\/login\//);
});

test('a used link leaves the session of a browser that is signed in', requires(releaseRun), async () => {
  const link = await user.newLink();
  await page.goto(link);
  await user.button('Sign out').waitFor();
  await page.goto(link);
  await user.sees('You are still signed in');
  await page.getByLabel('Cluster map').getByText('node-1').first().waitFor();
});

test('a refused token gets a message, and the deep link stays', async (t) => {
  const guest = await stranger(t);
  const path = '/list/core/v1/serviceaccounts?ns=access';
  const token = await tokenOf('brief', 'view');
  await guest.page.route('**/sign-in', (route) => route.fulfill({ json: { token: 'expired' } }));
  await guest.open('/login/old');
  await guest.sees('This link has been used or has expired');

  await guest.open(path);
  await submit(guest, 'wröng');
  await guest.sees('does not accept this token');
  await guest.page.reload();
  await submit(guest, token.slice(0, -4));
  await guest.sees('does not accept this token');
  await submit(guest, `"Bearer ${token}"`);
  await guest.link('brief').waitFor();

  // The API server remembers a revoked token for some seconds.
  // Only pods are refused, so that no poll ends the session before the click.
  await guest.page.route(/\/k8s\/api\/v1\/namespaces\/access\/pods\?/, (route) => route.fulfill({ status: 401 }));
  await guest.link('Pods').click();
  await guest.sees('Your session has expired or was revoked. Sign in again.');
  assert.match(guest.page.url(), /\/pods\?ns=access$/);
});

test('a token that was copied before Sign out is refused in another browser', requires(releaseRun), async (t) => {
  const [owner, other] = [await stranger(t), await stranger(t)];
  await owner.page.goto(await user.newLink());
  await owner.button('Sign out').waitFor();
  const token = String(await owner.page.evaluate('localStorage.getItem("flotilla-token")'));
  await owner.button('Sign out').click();
  await owner.page.getByLabel('Token').waitFor();
  // The API server remembers a revoked token for some seconds.
  const headers = { authorization: `Bearer ${token}` };
  await eventually(
    'the session has ended',
    async () => (await fetch(new URL('/k8s/api', page.url()), { headers })).status === 401,
  );

  await other.open('/list/core/v1/secrets');
  await submit(other, token);
  await other.sees('does not accept this token');
  assert.match(other.page.url(), /\/secrets$/);
});

test('Sign out leaves no session of a link that a later one has replaced', requires(releaseRun), async (t) => {
  const owner = await stranger(t);
  const tokens: string[] = [];
  for (const link of [await user.newLink(), await user.newLink()]) {
    await owner.page.goto(link);
    await owner.page.waitForURL((url) => url.pathname === '/');
    await owner.button('Sign out').waitFor();
    tokens.push(String(await owner.page.evaluate('localStorage.getItem("flotilla-token")')));
  }
  assert.notEqual(tokens[0], tokens[1]);

  await owner.button('Sign out').click();
  for (const token of tokens) {
    const headers = { authorization: `Bearer ${token}` };
    await eventually(async () => (await fetch(new URL('/k8s/api', page.url()), { headers })).status === 401);
  }
});

test('the editor of one namespace lands in it, and can use search, Changes and History', async (t) => {
  const editor = await stranger(t);
  await kubectl('create', 'ingress', 'shop', '--rule=access.localhost/*=missing:80');
  await kubectl('create', 'configmap', 'settings');
  await editor.open('/');
  await submit(editor, await tokenOf('editor', 'edit'));
  await editor.page
    .getByLabel('Problems')
    .getByText(/missing/)
    .first()
    .waitFor();
  assert.equal(await editor.page.getByLabel('Namespace').inputValue(), 'access');
  const assertNoDenial = async () => assert.deepEqual(await editor.page.locator('.problem').allTextContents(), []);
  await assertNoDenial();
  await assertAccessible(editor.page);

  await editor.page.keyboard.type('/settings');
  const hit = editor.page.getByRole('option', { name: 'ConfigMap settings access' });
  await hit.click({ delay: 300 });
  await editor.page.getByRole('heading', { name: 'ConfigMap settings' }).waitFor();

  await editor.link('Changes').click();
  await editor.sees('new ConfigMap access/settings');
  await assertNoDenial();
  await editor.link('ConfigMaps').click();
  await editor.button('History').click();
  await editor.page.getByRole('status').getByText(/^\d+$/).waitFor();
  await assertNoDenial();
});

test('a user whose namespaces are unknown types one, and can list and search in it', async (t) => {
  const typist = await stranger(t);
  await typist.page.route('**/scope', (route) => route.fulfill({ json: { namespaces: [] } }));
  await kubectl('create', 'configmap', 'typed');
  await typist.open('/list/core/v1/configmaps');
  await submit(typist, await tokenOf('typist', 'view'));
  await typist.type(typist.page.getByPlaceholder('Namespace'), 'access\n');
  await typist.link('typed').waitFor();
  await typist.type(typist.page.getByLabel('Find anything'), 'typed');
  await typist.page.getByRole('option', { name: 'ConfigMap typed access' }).waitFor();
});

test(
  'a viewer of all namespaces can use Changes and History, and is told why there is no terminal',
  requires(releaseRun),
  async (t) => {
    const viewer = await stranger(t);
    await user.runPod('shell', { app: 'sleep 3600' });
    await viewer.open('/changes');
    await submit(viewer, await tokenOf('viewer', 'view', 'clusterrolebinding'));
    t.after(() => kubectl('delete', 'clusterrolebinding', 'viewer'));
    await viewer.sees('new Pod access/shell');
    await viewer.sees(/^\d+ kinds that you may not read$/);
    await viewer.link('ConfigMaps').click();
    await viewer.button('History').click();
    await viewer.sees(/^As of /);
    await viewer.page.getByRole('status').getByText(/^\d+$/).waitFor();
    assert.deepEqual(await viewer.page.locator('.problem').allTextContents(), []);

    await viewer.open('/object/core/v1/pods/access/shell?tab=terminal');
    await viewer.sees('Your account cannot open a terminal in namespace access');
  },
);

test(
  "a terminal opens in the pod's default container, reconnects, and says why it cannot open",
  requires(releaseRun),
  async () => {
    const annotations = { 'kubectl.kubernetes.io/default-container': 'app' };
    await user.runPod('two', { crashing: 'exit 3', app: 'sleep 3600' }, { annotations });
    await kubectl('wait', '--for=jsonpath={.status.containerStatuses[?(@.name=="app")].ready}=true', 'pod/two');
    await user.open('/object/core/v1/pods/access/two?tab=terminal');
    const screen = page.frameLocator('iframe:visible').locator('.xterm-rows');
    await screen.getByText('#').first().waitFor();
    await page.keyboard.type('exit\n');
    await screen.getByText('The shell has ended').waitFor();
    await user.button('Reconnect').click();
    await screen.getByText('The shell has ended').waitFor({ state: 'detached' });
    await screen.getByText('#').first().waitFor();

    await page.getByLabel('Container', { exact: true }).selectOption('crashing');
    await user.sees(/crashing is not running: (CrashLoopBackOff|exited with code 3)/);
    await screen.getByText('Reconnect').waitFor();
  },
);

test('a kind without Tables is told apart in the search, and listed', requires(releaseRun), async () => {
  await eventually('the pod is measured', () => kubectl('top', 'pod', 'shell'), 120_000, 2_000);
  await user.open('/');
  await user.type(page.getByLabel('Find anything'), 'pods');
  await page.getByRole('option', { name: 'Pods metrics.k8s.io' }).click();
  await user.link('shell').waitFor();
});

test('the way back is named before a fault cuts the dashboard off, and after it', requires(releaseRun), async () => {
  await user.open('/lab');
  const { name } = await user.cluster.process(({ component }) => component === 'dashboard');
  const question = page.waitForEvent('dialog').then((dialog) => dialog.dismiss().then(() => dialog.message()));
  await user.button(`Stop ${name}`).click();
  assert.match(await question, /flotilla lab undo/);

  await user.button(`Stop ${(await user.cluster.process(({ component }) => component === 'apiserver')).name}`).click();
  try {
    await page.locator('.problem', { hasText: /cannot reach an API server.*flotilla lab undo/ }).waitFor();
  } finally {
    await user.cluster.flotilla('lab undo');
    await user.cluster.allHealthy();
  }
});

test('the map names the way back before it stops the load balancer or the dashboard', requires(releaseRun), async () => {
  await user.open('/');
  for (const lifeline of ['loadbalancer', 'dashboard']) {
    const { name } = await user.cluster.process(({ component }) => component === lifeline);
    await page.getByRole('button', { name: `(${name}, healthy)` }).click();
    const question = page.waitForEvent('dialog').then((dialog) => dialog.dismiss().then(() => dialog.message()));
    await user.button(`Stop ${name}`).click();
    assert.match(await question, /flotilla lab undo/);
  }
  assert.equal(await user.button('Undo all faults').isDisabled(), true);
});
