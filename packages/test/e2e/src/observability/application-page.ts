/** A site that a release breaks, as `flotilla why` and the dashboard show it. These tests use the cluster of another file. */

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@flotilla/testing';
import type { Browser, Page } from 'playwright-core';
import { assertAccessible } from '../harness/accessibility.ts';
import { flotilla, type TestCluster } from '../harness/cluster.ts';
import { output, run } from '../harness/command.ts';
import { toolsImage } from '../harness/tools-image.ts';

interface Setting {
  readonly cluster: TestCluster;
  readonly browser: Browser;
  /** Any URL of the dashboard. */
  readonly url: string;
}

const password = 'correct-horse-battery';
const loggedError = 'TypeError: <b>cart</b> is not iterable';
const working = 'printf "Content-Type: text/plain\\n\\nok"';
const failing = `echo "${loggedError}" >&2; printf "Status: 500 Error\\nContent-Type: text/plain\\n\\nsorry"`;

/** A release checks only the first page, so it does not notice that the cart fails. */
function manifests(cart: string): object {
  const labels = { app: 'web' };
  const script = 'cd /www; mkdir -p cgi-bin; printf "#!/bin/sh\\n%s\\n" "$CART" >cgi-bin/cart; chmod +x cgi-bin/cart';
  const container = {
    name: 'web',
    image: toolsImage,
    command: ['sh', '-c', `${script}; exec httpd -f -p 8080`],
    env: [{ name: 'CART', value: cart }],
    envFrom: [{ secretRef: { name: 'web' } }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
  };
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } };
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  const items = [
    { apiVersion: 'v1', kind: 'Secret', stringData: { PASSWORD: password } },
    { apiVersion: 'apps/v1', kind: 'Deployment', spec: { selector: { matchLabels: labels }, template } },
    { apiVersion: 'v1', kind: 'Service', spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } },
    { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', spec: { rules: [{ host: 'shop.localhost', http: { paths } }] } },
  ];
  return { apiVersion: 'v1', kind: 'List', items: items.map((item) => ({ ...item, metadata: { name: 'web' } })) };
}

export function testApplicationPage(test: (title: string, body: () => Promise<void>) => unknown, setting: () => Setting): void {
  let shop: TestCluster;
  let commit: string;
  const as = (kubeconfig: string, ...args: readonly string[]) =>
    run(flotilla, [...args, '--kubeconfig', kubeconfig], { timeoutMs: 120_000 });
  const visitCart = () => output('curl', ['-s', '-m', '5', '-H', 'host: shop.localhost', 'http://127.0.0.1:30081/cgi-bin/cart']);

  async function release(cart: string): Promise<void> {
    const directory = join(shop.stateDir, 'shop');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'shop.json'), JSON.stringify(manifests(cart)));
    const git = (...args: readonly string[]) =>
      output('git', ['-C', directory, '-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args]);
    for (const args of [['init'], ['add', '.'], ['commit', '-m', 'release']]) await git(...args);
    commit = (await git('rev-parse', '--short=7', 'HEAD')).trim();
    const { code, stdout, stderr } = await as(shop.kubeconfig, 'deploy', '-f', directory);
    assert.equal(code, 0, `${stdout}${stderr}`);
  }

  /** Signs in as a new user who has this role in the namespace `shop` only. */
  async function signIn(role: string): Promise<Page> {
    await shop.kubectl(['create', 'serviceaccount', role]);
    await shop.kubectl(['create', 'rolebinding', role, `--clusterrole=${role}`, `--serviceaccount=shop:${role}`]);
    const page = await setting().browser.newPage({ viewport: { width: 1280, height: 1000 } });
    await page.goto(new URL('/', setting().url).href);
    await page.getByLabel('Token').fill(await shop.kubectl(['create', 'token', role]));
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
    await page.goto(new URL('/applications?ns=shop', page.url()).href);
    await page.getByRole('main').getByRole('link', { name: 'shop', exact: true }).click();
    return page;
  }

  test('why names the release after which a site fails, and the error that its pod logs', async () => {
    shop = await setting().cluster.createNamespace('shop');
    await release(working);
    for (let i = 0; i < 20; i++) assert.equal(await visitCart(), 'ok');
    await release(failing);

    // The errors must last for three periods of the gateway, so keep visiting.
    const events = ['get', 'events', '--field-selector=reason=Traffic', '-o', 'jsonpath={..annotations}'];
    const visitUntil = async () => {
      await visitCart();
      return ((await shop.kubectl(events)).match(/\[\d{10},\d+,[1-9]/g) ?? []).length >= 3;
    };
    await eventually('three periods have errors', visitUntil, 120_000, 1_500);
    const report = await eventually(
      'why reports them',
      async () => {
        await visitCart();
        const { stdout } = await as(shop.kubeconfig, 'why', 'deployment/web');
        assert.match(stdout, /^Ingress web answers \d+ % of its requests with a server error \(5xx\), since release 2 of shop$/m);
        return stdout;
      },
      60_000,
      1_500,
    );
    assert.ok(report.includes(loggedError), report);
  });

  test('a user with view sees the errors and the figures, and is told that the releases are hidden', async () => {
    const page = await signIn('view');
    await page.getByRole('heading', { name: /server error \(5xx\), since revision 2 of Deployment web/ }).waitFor();
    await page.getByText('Its log is not quoted, because you cannot read the Secrets').waitFor();
    assert.equal(await page.getByText(loggedError).count(), 0);
    await page.getByText(/^Server errors \d+ \([\d.]+ %\)/).waitFor();
    await page.getByText('The releases are hidden').waitFor();

    await page.goto(new URL('/applications/default/shop', page.url()).href);
    await page.getByText('Nothing that you may read in this namespace').waitFor();
    await page.close();
  });

  test("an application's page has its releases, and its way back repairs the site without a warning", async () => {
    const page = await signIn('edit');
    const card = (number: number) => page.getByRole('article', { name: `Release ${number}` });
    await page.getByRole('heading', { name: /since release 2 of shop/ }).waitFor();
    await page.getByText(loggedError).waitFor();
    assert.match(await card(2).innerText(), new RegExp(`current.*User\\s+\\S*admin.*Commit\\s+${commit}`, 's'));
    await page.getByText(/^Latency half within \d/).waitFor();
    await page.getByRole('link', { name: /^http:\/\/shop\.localhost/ }).waitFor();
    await page.locator('.health', { hasText: 'Failing' }).waitFor();
    await card(2).getByText('Changed deployment/web: env').waitFor();
    await page.getByRole('button', { name: 'Logs of web' }).click();
    await page.getByRole('log').getByText(loggedError).first().waitFor();
    await page.getByRole('button', { name: 'Logs of web' }).click();
    const sent = await (await page.waitForResponse(/application-report/)).text();
    assert.ok(![password, btoa(password)].some((value) => sent.includes(value)), sent);

    await assertAccessible(page);
    await page.setViewportSize({ width: 375, height: 720 });
    await eventually('it fits a phone', async () =>
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 375),
    );

    const [, ...args] = (await card(1).locator('.command').innerText()).split(' ');
    const { code, stdout, stderr } = await as(shop.kubeconfig, ...args);
    assert.equal(code, 0, `${stdout}${stderr}`);
    assert.doesNotMatch(`${stdout}${stderr}`, /5xx/);
    assert.equal(await visitCart(), 'ok');
    await card(3).getByText('A rollback to release 1').waitFor();
    await card(2).getByText('withdrawn by a rollback').waitFor();
    await page.getByText(/^No problems found in .* in namespace shop\.$/).waitFor();
    await page.close();
  });
}
