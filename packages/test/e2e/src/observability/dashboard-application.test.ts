// @test tier=release cluster=small process=dashboard

import assert from 'node:assert/strict';
import { eventually, fileRequires } from '@flotilla/testing';
import type { Browser, Locator, Page } from 'playwright-core';
import { assertAccessible } from '../harness/accessibility.ts';
import type { TestCluster } from '../harness/cluster.ts';
import { dashboardRequirements, desktop, phone, useDashboardCluster } from '../harness/dashboard.ts';
import { toolsImage } from '../harness/tools-image.ts';
import { testApplicationPage } from './application-page.ts';

const { after, before, test } = fileRequires(...dashboardRequirements);

const hack = '<img src=x onerror="window.hacked=1">';
const base64 = (value: string | Buffer) => Buffer.from(value).toString('base64');

let cluster: TestCluster;
let browser: Browser;
let page: Page;
const complaints: string[] = [];

before(async () => {
  ({ cluster, browser } = await useDashboardCluster());
  page = await browser.newPage({ viewport: desktop });
  page.setDefaultTimeout(30_000);
  page.on('pageerror', ({ message }) => complaints.push(message));
  await page.goto(/^Dashboard +(\S+)$/m.exec(cluster.upOutput)?.[1] ?? '');
  await page.getByRole('heading', { name: 'Overview' }).waitFor();
});
after(async () => {
  await page?.close();
});

const open = (path: string) => page.goto(new URL(path, page.url()).href);
const apply = (object: object) => cluster.kubectl(['apply', '-f', '-'], { stdin: JSON.stringify(object) });
const button = (name: string, within: Page | Locator = page) => within.getByRole('button', { name, exact: true });

function deploy(name: string, container: object, { replicas = 1, annotations = {} } = {}): Promise<string> {
  const labels = { app: name };
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'app', image: toolsImage, ...container }] };
  return apply({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec } },
  });
}

/** Fails unless the element is within a phone's width without scrolling. */
async function assertVisibleOnPhone(element: Locator): Promise<void> {
  await page.setViewportSize(phone);
  await eventually('it fits', async () => {
    const box = await element.boundingBox();
    assert.ok(box !== null && box.x >= 0 && box.x + box.width <= phone.width, JSON.stringify(box));
  });
  await page.setViewportSize(desktop);
}

const worker = 'worker-with-a-rather-long-name';
const crashes = (release: string) => ({
  command: ['sh', '-c', `echo "${release} starts"; echo '${hack}'; trap 'echo fatal; exit 3' USR1; sleep 3600 & wait`],
});

test("the Logs tab follows a Deployment's new pods and restarted containers, and repeats no line", async () => {
  const log = page.getByRole('log');
  await deploy(worker, crashes('first'));
  await open(`/object/apps/v1/deployments/default/${worker}?tab=logs`);
  await log.getByText('first starts').waitFor();

  await deploy(worker, crashes('second'));
  await log.getByText('second starts').waitFor();
  await eventually('the old pod is gone', async () =>
    assert.equal((await cluster.kubectl(['get', 'pods', '-o', 'name'])).trim().split('\n').length, 1),
  );
  // The container may take this command with it when it exits.
  await cluster.kubectl(['exec', `deployment/${worker}`, '--', 'kill', '-USR1', '1']).catch(() => {});
  await log.getByText('second starts').nth(1).waitFor();

  const lines = async () =>
    (await log.locator('> div').allTextContents()).flatMap((line) => /(first|second) starts$|fatal$/.exec(line)?.[0] ?? []);
  assert.deepEqual(await lines(), ['first starts', 'second starts', 'fatal', 'second starts']);
  const retained = page.waitForResponse(/ended=true/);
  await page.getByLabel('Deleted pods').check();
  await (await retained).finished();
  await Promise.all([page.waitForResponse(/grep=starts/), page.getByLabel('Search the log').fill('starts')]);
  assert.deepEqual(await lines(), ['first starts', 'second starts', 'second starts']);

  await page.getByLabel('Deleted pods').uncheck();
  await page.getByLabel('Search the log').clear();
  await page.getByLabel('Previous container').check();
  await eventually('the crashed run is shown', async () => assert.deepEqual(await lines(), ['second starts', 'fatal']));
  await log.getByText(hack).first().waitFor();
});

test('a pod is not labelled Running between its crashes, and its status is visible on a phone', async () => {
  // The label lasts until a run has clearly outlasted the previous one, so stop the browser's time.
  const [name = '', startedAt = ''] = await eventually('the container runs again', async () => {
    assert.match(await cluster.kubectl(['get', 'pods']), / Running +1 /);
    const fields = 'jsonpath={.items[0].metadata.name} {.items[0].status.containerStatuses[0].state.running.startedAt}';
    const found = (await cluster.kubectl(['get', 'pods', '-o', fields])).split(' ');
    assert.ok(found[1]);
    return found;
  });
  await page.clock.setFixedTime(startedAt);
  // The dashboard would correct that time by the Date header of the API's responses.
  await page.addInitScript(`{
    const { get } = Headers.prototype;
    Headers.prototype.get = function (name) { return name === 'date' ? null : get.call(this, name); };
  }`);

  const podPage = `/object/core/v1/pods/default/${name}`;
  const places = [
    ['/list/core/v1/pods', page.getByRole('cell', { name: 'Crashing' })],
    [podPage, page.getByLabel('Why').getByText('exited with code 3')],
    [podPage, page.locator('header', { hasText: name }).getByText('Crashing')],
    [podPage, page.getByRole('cell', { name: 'Crashing' })],
    [`/object/apps/v1/deployments/default/${worker}`, page.getByLabel('Relations').getByText('Crashing')],
    ['/object/core/v1/nodes/-/node-1', page.getByLabel('Pods on this node').getByRole('cell', { name: 'Crashing' })],
    ['/', page.getByLabel(`Pod default/${name}: Crashing`)],
  ] as const;
  for (const [path, label] of places) {
    if (!page.url().endsWith(path)) await open(path);
    await label.waitFor();
    assert.equal(
      await page
        .getByText(/^[Rr]unning$|is Running/)
        .and(page.locator('td, .why *, .relations *, header *'))
        .count(),
      0,
      path,
    );
    await assertVisibleOnPhone(label);
  }

  await page.clock.setFixedTime(Date.parse(startedAt) + 3_600_000);
  await open('/list/core/v1/pods');
  await page.getByRole('cell', { name: 'Running' }).waitFor();
  await page.clock.setSystemTime(Date.now());
});

test('each revision shows its time and its changes, also after a rollback has reused one', async () => {
  const image = (digit: string) => `registry.example.com/shop/site:latest@sha256:${digit.repeat(64)}`;
  const revision = (number: number) => page.getByRole('article', { name: `Revision ${number}` });
  const secretChecksum = (digit: string) => ({ 'flotilla.local/configuration': `secret/env=${digit.repeat(16)}` });
  await deploy('site', { image: image('a') }, { replicas: 0, annotations: secretChecksum('b') });
  await open('/object/apps/v1/deployments/default/site');
  await button('Roll back').click();
  await revision(1)
    .getByText(/^\d+\w+ ago, /)
    .waitFor();

  const container = { image: image('b'), env: [{ name: 'GREETING', value: hack }] };
  await deploy('site', container, { replicas: 0, annotations: secretChecksum('b') });
  await revision(2)
    .getByText(/^Image of app \S+@sha256:a{12}… → @sha256:b{12}…$/)
    .waitFor();
  await revision(2).getByText(`Variable GREETING of app added: ${hack}`).waitFor();
  await deploy('site', container, { replicas: 0, annotations: secretChecksum('c') });
  await revision(3).getByText('Secret env changed').waitFor();

  await button('Restore', revision(1)).click();
  await page.getByLabel('Images').getByText('sha256:aaaa').waitFor();
  await page.getByRole('link', { name: 'Revisions' }).click();
  await revision(4).getByText('Returns to revision 1.').waitFor();
  await revision(4)
    .getByText(/^About \d+\w+ ago, /)
    .waitFor();
  await revision(2)
    .getByText(/a{12}… → /)
    .waitFor();
  await assertVisibleOnPhone(button('Restore', revision(2)));
  await assertAccessible(page);
});

test('a disabled Apply says why', async () => {
  await open('/object/apps/v1/deployments/default/site?tab=yaml');
  await page.getByText('Nothing to apply').waitFor();
  await page
    .locator('.cm-line', { hasText: /^ {2}replicas: 0$/ })
    .first()
    .click();
  await page.keyboard.press('End');
  await page.keyboard.insertText('x');
  await assertVisibleOnPhone(page.getByText('To apply, select Dry run first.'));
  await button('Dry run').click();
  await page.getByText('To apply, fix the error below').waitFor();
  assert.equal(await button('Apply').isDisabled(), true);
});

const key = (name: string) => page.getByRole('article', { name: `Key ${name}`, exact: true });
const storedData = async () => JSON.parse(await cluster.kubectl(['get', 'secret', 'env', '-o', 'jsonpath={.data}']));
const changeSecret = (stringData: object) => cluster.kubectl(['patch', 'secret', 'env', '-p', JSON.stringify({ stringData })]);

test("a Secret's values are hidden until asked for, and an edit changes only its own bytes", async () => {
  const text = `pässwörd 🔑\n${hack}\n\n`;
  const data = { NOTE: base64(text), DOS: base64('a\r\nb\r\n'), KEYSTORE: base64(Buffer.from([0xfe, 0xed, 0, 1])), OLD: '' };
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'env' }, data });
  await open('/object/core/v1/secrets/default/env');
  await page.getByRole('link', { name: 'Values' }).click();
  await key('KEYSTORE').getByText('Binary data of 4 bytes').waitFor();
  assert.equal(await page.locator('textarea').count(), 0);

  for (const name of ['NOTE', 'DOS']) {
    await button('Show', key(name)).click();
    await page.getByLabel(`Value of ${name}`).press('Control+Home');
    await page.keyboard.insertText('é');
  }
  await assertAccessible(page);
  await changeSecret({ OTHER: 'theirs' });
  for (const name of ['NOTE', 'DOS']) {
    await button('Save', key(name)).click();
    await key(name).getByText('Saved.').waitFor();
  }

  page.once('dialog', (dialog) => void dialog.accept());
  await button('Remove', key('OLD')).click();
  await key('OLD').waitFor({ state: 'detached' });
  page.once('dialog', (dialog) => void dialog.accept('PORT'));
  await button('Add key').click();
  await page.getByLabel('Value of PORT').fill('5432');
  await button('Save', key('PORT')).click();
  await key('PORT').getByText('Saved.').waitFor();

  const edited = { NOTE: base64(`é${text}`), DOS: base64('éa\r\nb\r\n'), PORT: base64('5432') };
  assert.deepEqual(await storedData(), { ...edited, KEYSTORE: data.KEYSTORE, OTHER: base64('theirs') });
});

test('an edit of a value does not overwrite a concurrent change', async () => {
  const value = page.getByLabel('Value of PORT');
  await value.fill('mine');
  await changeSecret({ PORT: 'theirs', LATER: '' });
  await key('LATER').waitFor();
  await button('Save', key('PORT')).click();
  await page.getByRole('alert').getByText('PORT changed in the cluster').waitFor();
  assert.deepEqual([await value.inputValue(), (await storedData()).PORT], ['mine', base64('theirs')]);

  await button('Discard').click();
  await eventually('their value is shown', async () => assert.equal(await value.inputValue(), 'theirs'));
});

test('a user is told what they may not read or change', async () => {
  await cluster.kubectl(['create', 'serviceaccount', 'guest']);
  await cluster.kubectl(['create', 'role', 'guest', '--verb=get', '--resource=secrets', '--resource-name=env']);
  await cluster.kubectl(['create', 'rolebinding', 'guest', '--role=guest', '--serviceaccount=default:guest']);
  await page.route('**/sign-out', (route) => route.abort(), { times: 1 });
  await button('Sign out').click();
  await page.getByText('the server did not confirm that the session has ended').waitFor();
  await page.getByLabel('Token').fill(await cluster.kubectl(['create', 'token', 'guest']));
  await button('Sign in').click();
  await button('Sign out').waitFor();

  await open('/object/core/v1/secrets/default/other?tab=values');
  await page.getByText(/cannot get resource "secrets"/).waitFor();
  await open('/object/core/v1/secrets/default/env?tab=values');
  await button('Show', key('PORT')).click();
  await page.getByLabel('Value of PORT').fill('1');
  await button('Save').click();
  await page
    .getByRole('alert')
    .getByText(/^Not saved: .*cannot patch resource "secrets"/)
    .waitFor();
  assert.deepEqual([await page.evaluate('window.hacked'), complaints], [undefined, []]);
});

testApplicationPage(test, () => ({ cluster, browser, url: page.url() }));
