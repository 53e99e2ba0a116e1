// @test tier=release cluster=large

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { resourceTypes } from '@flotilla/api';
import { eventually, feature, fileRequires, program } from '@flotilla/testing';
import type { Browser, Page } from 'playwright-core';
import { assertAccessible } from '../harness/accessibility.ts';
import { findBrowser, startBrowser } from '../harness/browser.ts';
import { flotilla, TestCluster } from '../harness/cluster.ts';
import { output, run } from '../harness/command.ts';
import { namespaceHosts, recentKubectl } from '../harness/requirements.ts';
import { webPagePod } from '../harness/web-page-pod.ts';

const { after, before, describe, test } = fileRequires(
  namespaceHosts,
  recentKubectl,
  program('curl'),
  feature('Chromium', findBrowser() !== undefined),
);

const executable = findBrowser();
const hack = '<img src=x onerror="window.hacked=1">';

function manifest(image: string): string {
  const labels = { app: 'web' };
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', annotations: { note: hack } },
    spec: {
      replicas: 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [{ name: 'web', image }] } },
    },
  });
}

describe('the dashboard in a real browser', () => {
  let cluster: TestCluster;
  let browser: Browser;
  let page: Page;
  let podPage: Page;
  const complaints: string[] = [];

  before(async () => {
    cluster = await TestCluster.start({ hosts: 'namespaces', nodes: 2, bare: true, dashboard: true });
    // Taint node-2, so that pods run on node-1 until the node failure test needs somewhere to move them.
    await cluster.kubectl(['taint', 'node', 'node-2', 'spare:NoSchedule']);
    browser = await startBrowser(executable!);
    page = await browser.newPage({ viewport: { width: 1280, height: 820 } });
    page.setDefaultTimeout(90_000);
    page.on('pageerror', ({ message }) => complaints.push(message));
    page.on('console', (line) => {
      if (/Content Security Policy/i.test(line.text())) complaints.push(line.text());
    });
  });
  after(async () => {
    await browser?.close();
    await cluster?.wipe();
  });

  const openObject = async (plural: string, name: string) => {
    await page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: plural, exact: true }).click();
    await page.getByRole('cell').getByRole('link', { name, exact: true }).click();
  };

  /** Replaces the end of the first matching line in the YAML editor. */
  const retype = async (line: RegExp, old: string, text: string) => {
    await page.locator('.cm-line', { hasText: line }).first().click();
    await page.keyboard.press('End');
    for (const _ of old) await page.keyboard.press('Backspace');
    await page.keyboard.insertText(text);
  };
  const host = (name: string) => page.getByRole('article', { name: `Host ${name}` });

  test('the sign-in link that flotilla up prints works only once', async () => {
    const link = /^Dashboard +(\S+)$/m.exec(cluster.upOutput)?.[1] ?? '';
    await page.goto(link);
    await page.getByText('No problems found.').waitFor();
    assert.equal(new URL(page.url()).pathname, '/');
    await host('loadbalancer').waitFor();
    assert.equal(await host('hosts').count(), 0, 'the map omits the port forwarder');
    const stranger = await browser.newContext();
    const second = await stranger.newPage();
    await second.goto(link);
    await second.getByRole('alert').getByText('This link has been used').waitFor();
    await second.route('**/sign-in', (route) => route.fulfill({ status: 503, json: { message: 'no API server' } }));
    await second.reload();
    await second.getByRole('alert').getByText('Cannot sign in: no API server').waitFor();
    await stranger.close();
  });

  test('the overview shows a problem with its cause, and the editor fixes it', async () => {
    await cluster.kubectl(['apply', '-f', '-'], { stdin: manifest('127.0.0.1:1/nothing') });
    await page
      .getByLabel('Problems')
      .getByRole('heading', { name: /cannot be pulled: .*connection refused/ })
      .waitFor();
    await host('node-1').locator('.pod.failing').waitFor();
    const resources = await page.evaluate<{ name: string; encodedBodySize: number }[]>(
      "performance.getEntriesByType('resource').map((entry) => entry.toJSON())",
    );
    const bytes = resources.filter(({ name }) => /\.(js|css|svg)$/.test(name)).reduce((sum, one) => sum + one.encodedBodySize, 0);
    assert.ok(bytes > 10_000 && bytes < 150_000, `the first view loads ${bytes} bytes`);
    for (const theme of ['Dark theme', 'Light theme']) {
      await page.getByLabel('Theme').selectOption(theme);
      await assertAccessible(page);
    }

    await page.getByLabel('Find anything').fill('web');
    await page.getByRole('option', { name: 'Deployment web' }).click();
    await page.getByRole('link', { name: 'YAML' }).click();
    await retype(/^ {2}replicas: 1$/, '1', 'one');
    await page.locator('.cm-lintRange-error', { hasText: 'one' }).waitFor();
    await page.getByRole('button', { name: 'Dry run' }).click();
    await page
      .getByRole('alert')
      .getByText(/replicas/)
      .waitFor();
    await retype(/replicas: one/, 'one', '1\n  ');
    await page.keyboard.type('minRea');
    await page.getByRole('option', { name: /^minReadySeconds/ }).click();
    await page.keyboard.type('1');
    await retype(/image: 127/, '127.0.0.1:1/nothing', 'flotilla/hello');
    await page.getByRole('button', { name: 'Dry run' }).click();
    const change = page.getByLabel('Dry run result');
    await change.getByText(/\+ +minReadySeconds: 1/).waitFor();
    await change.getByText(/\+ .*image: flotilla\/hello/).waitFor();
    await change.getByText(/- .*image: 127\.0\.0\.1:1\/nothing/).waitFor();
    await assertAccessible(page);
    await page.getByRole('button', { name: 'Apply' }).click();
    await change.waitFor({ state: 'detached' });
    await page.getByRole('link', { name: 'Overview' }).click();
    await page.getByText('No problems found.').waitFor();
  });

  test('an edit conflict is shown, and the other change is kept', async () => {
    const container = () => cluster.kubectl(['get', 'deployment', 'shared', '-o', 'jsonpath={..image} {..env[0].value}']);
    await cluster.kubectl(['create', 'deployment', 'shared', '--image=app:1', '--replicas=0']);
    await cluster.kubectl(['set', 'env', 'deployment/shared', 'LEVEL=info']);
    await openObject('Deployments', 'shared');
    await page.getByRole('link', { name: 'YAML' }).click();
    await retype(/value: info/, 'info', 'debug');
    await page.getByRole('button', { name: 'Dry run' }).click();
    await page.getByLabel('Dry run result').waitFor();
    await cluster.kubectl(['set', 'image', 'deployment/shared', 'app=app:2']);
    await page.getByRole('button', { name: 'Apply' }).click();
    await page.getByRole('alert').getByText('Conflict: spec.template.spec.containers changed').waitFor();
    await page
      .getByLabel('Changed in the cluster')
      .getByText(/\+ .*image: app:2/)
      .waitFor();
    assert.equal(await container(), 'app:2 info');

    await page.getByRole('button', { name: 'Load latest version' }).click();
    await page
      .getByLabel('Your unapplied edit')
      .getByText(/\+ .*value: debug/)
      .waitFor();
    await retype(/value: info/, 'info', 'debug');
    await page.getByRole('button', { name: 'Dry run' }).click();
    await page.getByRole('button', { name: 'Apply' }).click();
    await eventually('both changes are stored', async () => assert.equal(await container(), 'app:2 debug'));
    await cluster.kubectl(['delete', 'deployment', 'shared']);
  });

  test('creates objects from YAML in the selected namespace, and shows their images and Services', async () => {
    await cluster.kubectl(['create', 'namespace', 'shop']);
    const generate = (...args: string[]) => cluster.kubectl(['create', ...args, '--dry-run=client', '-o', 'yaml']);
    const service = await generate('service', 'clusterip', 'cart', '--tcp=80');
    const deployment = await generate('deployment', 'cart', '--image=cart:1', '--replicas=0');
    const picker = page.getByRole('combobox', { name: 'Namespace' });
    await page.getByRole('link', { name: 'Create', exact: true }).click();
    await page
      .getByLabel('The object as YAML')
      .fill([service, 'apiVersion: v1\nkind: Secret\nmetadata: {name: typo}\ndate: {}\n', deployment].join('---\n'));
    await picker.selectOption('shop');
    await page.locator('.cm-lintRange-error', { hasText: 'date' }).waitFor();
    await page.getByRole('button', { name: 'Dry run' }).click();
    await page.getByText('Deployment shop/cart can be created.').waitFor();
    await page.getByRole('button', { name: 'Create' }).click();
    await page.getByText('Service shop/cart was created.').waitFor();
    await page.getByText(/Secret typo: .*unknown field "date"/).waitFor();
    await assertAccessible(page);

    await page.getByRole('link', { name: 'Deployment shop/cart' }).click();
    await page.getByLabel('Images').getByText('cart:1').waitFor();
    await page.getByLabel('Relations').getByText('ClusterIP 80/TCP').waitFor();

    await page.getByRole('link', { name: 'Services', exact: true }).click();
    const links = page.getByRole('cell').getByRole('link');
    await eventually('only the namespace is listed', async () => assert.deepEqual(await links.allInnerTexts(), ['cart']));
    await picker.selectOption('All namespaces');
    await links.getByText('kubernetes', { exact: true }).waitFor();
    await cluster.kubectl(['delete', '--namespace=shop', 'service/cart', 'deployment/cart']);
  });

  test("shows the cluster's name, the pods' usage, an Ingress's hosts and a Secret's keys", async () => {
    await page.getByText('Cluster flotilla').waitFor();
    await cluster.kubectl(['create', 'secret', 'generic', 'keys', '--from-literal=password=hidden']);
    await cluster.kubectl(['create', 'ingress', 'hosts', '--rule=shop.localhost/*=shop:80']);
    await openObject('Secrets', 'keys');
    await page.getByLabel('Keys').getByText('password').waitFor();
    await openObject('Ingresses', 'hosts');
    await page.getByLabel('Hosts').getByRole('link', { name: 'http://shop.localhost:30081/' }).waitFor();
    await cluster.kubectl(['delete', 'ingress/hosts', 'secret/keys']);
    await page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name: 'Pods', exact: true }).click();
    await page.getByRole('columnheader', { name: 'Memory' }).waitFor();
  });

  test('scaling a Deployment shows its new pods without a reload', async () => {
    await openObject('Deployments', 'web');
    page.once('dialog', (dialog) => void dialog.accept('2'));
    await page.getByRole('button', { name: 'Scale' }).click();
    await page.getByText('web has 2 of 2 pods ready').waitFor();
    await page.getByText(hack).first().waitFor();
    assert.equal(await page.evaluate('window.hacked'), undefined, 'what users write stays text');
    await page
      .getByLabel('Relations')
      .getByRole('link', { name: /^Pod web-/ })
      .first()
      .click();
    await page.getByText(/^Pod web-\S+ is Running and ready on node-1/).waitFor();
    await page.getByRole('region', { name: 'Addresses' }).getByText('Pod IP').waitFor();
    await page.getByRole('columnheader', { name: 'Last exit' }).waitFor();
    await page.getByText('Scheduler scores').click();
    await page.getByRole('row', { name: /^node-2 - .*untolerated taint/ }).waitFor();
    await assertAccessible(page);
  });

  test('a pod shows its log, a terminal and its Journey tab', async () => {
    await page.getByRole('link', { name: 'Logs' }).click();
    await page.getByRole('log').getByText('listening on').waitFor();
    await page.getByRole('link', { name: 'Terminal' }).click();
    const terminal = page.frameLocator('iframe');
    await terminal.locator('.xterm-rows').getByText('#').first().waitFor();
    await terminal.locator('textarea').pressSequentially('echo answer $((6*7))\n');
    await terminal.locator('.xterm-rows').getByText('answer 42').waitFor();
    await page.getByRole('link', { name: 'Journey' }).click();
    await page.getByRole('button', { name: /scheduler chose a node/ }).click();
    await page
      .getByRole('status')
      .getByText(/The scheduler chose a node/)
      .waitFor();
    await page.getByRole('button', { name: /kubelet started the container/ }).waitFor();
  });

  test('a Deployment is rolled back to an earlier revision and forward again', async () => {
    const image = () => cluster.kubectl(['get', 'deployment', 'web', '-o', 'jsonpath={.spec.template.spec.containers[*].image}']);
    const goBackTo = async (old: string) => {
      await page.getByRole('button', { name: 'Roll back' }).click();
      const revision = page
        .getByRole('article')
        .filter({ has: page.getByRole('button', { name: 'Restore' }) })
        .first();
      await revision.getByRole('button', { name: 'Restore' }).click();
      await eventually(`the image is ${old}`, async () => assert.equal(await image(), old));
    };
    await openObject('Deployments', 'web');
    await goBackTo('127.0.0.1:1/nothing');
    await page
      .getByText(/cannot be pulled/)
      .first()
      .waitFor();
    await goBackTo('flotilla/hello');
    await page.getByText('web has 2 of 2 pods ready').waitFor();
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '--timeout=30s']);
    const labels = await cluster.kubectl(['get', 'deployment', 'web', '-o', 'jsonpath={.spec.template.metadata.labels}']);
    assert.equal(labels, '{"app":"web"}', 'the label of the old ReplicaSet does not come along');
  });

  test('"Run now" creates a Job from a CronJob', async () => {
    const command = ['sh', '-c', 'echo it ran'];
    await cluster.kubectl(['create', 'cronjob', 'yearly', '--image=flotilla/hello', '--schedule=0 0 1 1 *', '--', ...command]);
    await openObject('CronJobs', 'yearly');
    await page.getByRole('button', { name: 'Run now' }).click();
    await page.getByRole('heading', { name: /^Job yearly-manual-/ }).waitFor();
    await page.getByRole('row', { name: /^Complete True/ }).waitFor();
    const told = 'jsonpath={range .items[*]}{.metadata.ownerReferences[0].name} {.status.succeeded}{end}';
    assert.equal(await cluster.kubectl(['get', 'jobs', '-o', told]), 'yearly 1');
    await page.getByRole('link', { name: 'Logs' }).click();
    await page.getByRole('log').getByText('it ran').waitFor();

    await cluster.kubectl(['delete', 'pods', '-l', 'job-name']);
    await eventually('the log of the deleted pod is searchable', async () => {
      const search = ['-l', 'job-name', '--since', '1h', '--grep', 'IT RAN', '--kubeconfig', cluster.kubeconfig];
      assert.match((await run(flotilla, ['logs', ...search])).stdout, /^yearly-manual-\S+\/yearly it ran$/m);
    });
    await page.reload();
    await page.getByLabel('Deleted pods').check();
    await page.getByRole('log').getByText('it ran').waitFor();
  });

  test("a pod's web page opens in a new tab on a separate origin", async () => {
    await cluster.kubectl(['apply', '-f', '-'], { stdin: webPagePod });
    await cluster.kubectl(['wait', '--for=condition=Ready', 'pod/site', '--timeout=30s']);
    await openObject('Pods', 'site');
    const opened = page.waitForEvent('popup');
    await page.getByRole('link', { name: 'Open 3000 (http)' }).click();
    podPage = await opened;
    await podPage.getByText('the socket says hello').waitFor();
    await podPage.getByText('token: null').waitFor();
    assert.match(podPage.url(), /^http:\/\/[0-9a-f]{32}\.localhost:\d+\/$/);
    assert.equal(await podPage.evaluate('window.opener'), null);
    await podPage.getByRole('link', { name: 'next' }).click();
    await podPage.getByText('cookies: a=1; b=2', { exact: true }).waitFor();
    const stranger = await browser.newContext();
    const answer = await (await stranger.newPage()).goto(podPage.url());
    assert.equal(answer?.status(), 403, 'the address alone does not let in');
    await stranger.close();
  });

  test('a node is cordoned, and drained as far as disruption budgets allow', async () => {
    const isClosed = () => cluster.kubectl(['get', 'node', 'node-1', '-o', 'jsonpath={.spec.unschedulable}']);
    const phases = () => cluster.kubectl(['get', 'pods', '-l', 'app=web', '-o', 'jsonpath={.items[*].status.phase}']);
    await eventually('the old pods are gone', async () => assert.equal(await phases(), 'Running Running'));
    await openObject('Nodes', 'node-1');
    const details = page.getByRole('region', { name: 'Details' });
    for (const text of [/^InternalIP /, /^memory=/, /^v1\./]) await details.getByText(text).first().waitFor();
    await page.getByLabel('Pods on this node').getByRole('link', { name: /^web-/ }).first().waitFor();
    await page.getByRole('button', { name: 'Cordon' }).click();
    await page.getByRole('button', { name: 'Uncordon' }).waitFor();
    assert.equal(await isClosed(), 'true');
    assert.equal(await phases(), 'Running Running', 'no pod has to leave a closed node');

    await cluster.kubectl(['create', 'poddisruptionbudget', 'web', '--selector=app=web', '--min-available=2']);
    await eventually('the disruption budget counts two healthy pods', async () =>
      assert.equal(await cluster.kubectl(['get', 'pdb', 'web', '-o', 'jsonpath={.status.currentHealthy}']), '2'),
    );
    const question = page.waitForEvent('dialog');
    await page.getByRole('button', { name: 'Drain' }).click();
    const dialog = await question;
    assert.match(dialog.message(), /will not be recreated: default\/site\.$/);
    await dialog.accept();
    await page
      .getByRole('status')
      .getByText(/^default\/web-\S+ cannot be evicted yet: .*disruption budget/)
      .waitFor();
    assert.equal(await phases(), 'Running Running');
    await cluster.kubectl(['delete', 'poddisruptionbudget', 'web']);
    await page
      .getByRole('status')
      .getByText(/^Evicted \d+ pods/)
      .waitFor();
    await eventually('new pods wait for a node', async () => assert.equal(await phases(), 'Pending Pending'));

    await page.getByRole('button', { name: 'Uncordon' }).click();
    await page.getByRole('button', { name: 'Cordon' }).waitFor();
    assert.equal(await isClosed(), '');
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '--timeout=30s']);
  });

  test('the Raft view shows a leader election live', async () => {
    const logged = (line: RegExp) => page.getByRole('log').getByText(line).first().waitFor();
    const twoFollowers = () => page.locator('article.follower').nth(1).waitFor();
    await page.getByRole('link', { name: 'Raft', exact: true }).click();
    await twoFollowers();
    await assertAccessible(page);
    const leader = await cluster.leader('store');
    await page.getByRole('heading', { name: `${leader.name} leader` }).waitFor();
    await cluster.flotilla('stop', leader.name);
    try {
      await logged(new RegExp(` ${leader.name} is unreachable`));
      await logged(/ is leader in term/);
    } finally {
      await cluster.flotilla('start', leader.name);
    }
    await logged(new RegExp(` ${leader.name} is reachable again`));
    await logged(new RegExp(` ${leader.name} is follower in term`));
    await twoFollowers();
  });

  test('the cluster map shows a new Raft leader after the old one is killed', async () => {
    await cluster.allHealthy();
    await page.getByRole('link', { name: 'Overview' }).click();
    const leaderOnMap = (name: string) => page.getByRole('button', { name: `Raft leader (${name}, healthy)` });
    // The killed member restarts quickly and may win the election; then it is killed again.
    await eventually(
      'another member leads',
      async () => {
        const old = await cluster.leader('store');
        await leaderOnMap(old.name).click();
        await page.getByRole('button', { name: `Kill ${old.name}` }).click();
        await page.mouse.move(0, 0); // The pressed buttons stay above the map until the pointer leaves.
        await eventually('the killed member restarts', () =>
          cluster.process(({ name, restarts, healthy }) => name === old.name && restarts > old.restarts && healthy),
        );
        await page.getByRole('button', { name: `(${old.name}, ` }).click();
        const next = await cluster.leader('store');
        assert.notEqual(next.name, old.name);
        await leaderOnMap(next.name).waitFor();
        await leaderOnMap(old.name).waitFor({ state: 'detached' });
      },
      120_000,
    );
  });

  test('the cluster map shows pods move off a partitioned node', async () => {
    const tolerations = [
      { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 0 },
    ];
    await cluster.kubectl([
      'patch',
      'deployment',
      'web',
      '-p',
      JSON.stringify({ spec: { minReadySeconds: 0, template: { spec: { tolerations } } } }),
    ]);
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '--timeout=50s']);
    await cluster.kubectl(['taint', 'node', 'node-2', 'spare-']);
    const running = (node: string, count: number) =>
      eventually(
        `${count} pods run on ${node}`,
        async () => assert.equal(await host(node).locator('.pod.running').count(), count),
        120_000,
        500,
      );
    await running('node-1', 2);
    await page.getByRole('button', { name: 'Cut off node-1' }).click();
    await running('node-2', 2);
    await host('node-1').getByText('NotReady, cut off').waitFor();
    await running('node-1', 0);
    await page.getByLabel('Problems').getByText('Node node-1 is unreachable').waitFor();
    await assertAccessible(page);
    await page.getByRole('button', { name: 'Reconnect node-1' }).click();
    await page.getByText('No problems found.').waitFor({ timeout: 120_000 });
  });

  test('the fault lab injects process, host and slowdown faults, and undoes them', async () => {
    const kilobytesPerSecond = async () => {
      // Send all requests with one curl on one connection, so that process startup does not limit the measured throughput.
      const url = `${cluster.apiUrl}/api/v1/nodes/node-1/proxy/metrics`;
      const count = Math.ceil(300_000 / (await cluster.curl('/api/v1/nodes/node-1/proxy/metrics')).body.length);
      const args = ['-sSf', ...(await cluster.curlCredentials()), ...Array.from({ length: count }, () => url)];
      const sinceMs = performance.now();
      return (await output('curl', args)).length / (performance.now() - sinceMs);
    };
    await page.getByRole('link', { name: 'Fault lab' }).click();
    await page.getByRole('button', { name: 'Pause scheduler-1' }).click();
    await page.getByRole('row', { name: /^scheduler-1 paused/ }).waitFor();
    await page.getByRole('button', { name: 'Slow down controller-manager-1' }).click();
    await page.getByRole('row', { name: /^controller-manager-1 slow/ }).waitFor();
    await assertAccessible(page);
    const node = page.getByRole('listitem').filter({ hasText: 'node-1' });
    await node.getByRole('button', { name: 'Slow down' }).click();
    await node.getByRole('button', { name: 'Restore speed' }).waitFor();
    assert.match((await cluster.flotilla('lab hosts')).stdout, /^node-1 +slow$/m);
    const slowly = await kilobytesPerSecond();
    assert.ok(slowly < 150, `${slowly} kB/s, and a megabit a second is 125`);
    await node.getByRole('button', { name: 'Restore speed' }).click();
    await node.getByRole('button', { name: 'Slow down' }).waitFor();
    await eventually('the host sends at twice the throttled rate', async () => {
      const rate = await kilobytesPerSecond();
      assert.ok(rate > 250, `${rate} kB/s`);
    });
    await node.getByRole('button', { name: 'Cut off' }).click();
    await node.getByRole('button', { name: 'Reconnect' }).waitFor();
    assert.match((await cluster.flotilla('lab hosts')).stdout, /^node-1 +cut$/m);
    const before = await cluster.process(({ name }) => name === 'scheduler-2');
    await page.getByRole('button', { name: 'Kill scheduler-2' }).click();
    await eventually('the scheduler restarts', async () => {
      const { pid } = await cluster.process(({ name }) => name === 'scheduler-2');
      assert.ok(pid !== 0 && pid !== before.pid);
    });
    await page.getByRole('button', { name: 'Undo all faults' }).click();
    for (const name of ['scheduler-1', 'controller-manager-1'])
      await page.getByRole('row', { name: new RegExp(`^${name} healthy`) }).waitFor();
    assert.match((await cluster.flotilla('lab hosts')).stdout, /^node-1 +joined$/m);
  });

  test('the Changes view shows an earlier change with its diff', async () => {
    await cluster.kubectl(['create', 'configmap', 'fresh', '--from-literal=level=1']);
    await page.getByRole('link', { name: 'Changes' }).click();
    const change = page.locator('details.new', { hasText: 'default/fresh' });
    await change.locator('summary b').click();
    await change.getByText(/\+ .*level: "1"/).waitFor();
    await assertAccessible(page);
  });

  test('a list and an object can be viewed at a past time', async () => {
    await cluster.kubectl(['create', 'configmap', 'then', '--from-literal=level=1']);
    await sleep(3_000); // wait for a renewal of the Lease that maps times to revisions, which happens every two seconds
    const moment = Date.now();
    await sleep(3_000);
    await cluster.kubectl(['create', 'configmap', 'later']);
    await cluster.kubectl(['patch', 'configmap', 'then', '-p', '{"data":{"level":"2"}}']);
    await page.getByRole('link', { name: 'ConfigMaps', exact: true }).click();
    await page.getByRole('link', { name: 'later', exact: true }).waitFor();
    await assertAccessible(page);
    await page.getByRole('button', { name: 'History' }).click();
    await page.getByLabel('Point in time').waitFor();
    await page.goto(new URL(`/list/core/v1/configmaps?ns=default&at=${moment}`, page.url()).href);
    const then = page.getByRole('cell').getByRole('link', { name: 'then', exact: true });
    await then.waitFor();
    assert.equal(await page.getByRole('link', { name: 'later', exact: true }).count(), 0);
    await then.click();
    await page.getByLabel('Earlier version').getByText('level: "1"').waitFor();
    await page.getByLabel('Changes since then').getByText('+   level: "2"').waitFor();
    await page.getByRole('button', { name: 'Now' }).click();
    await page.getByRole('link', { name: 'YAML' }).waitFor();
  });

  test('the cluster map shows store members without the fault injection API, and hovering over a chart shows its value', async () => {
    // A map that an earlier test has left open would keep that API's last answers.
    await page.getByRole('link', { name: 'ConfigMaps', exact: true }).click();
    await page.getByRole('button', { name: 'History' }).waitFor();
    await page.route('**/lab/*', (route) => route.fulfill({ status: 404 }));
    await page.getByRole('link', { name: 'Overview' }).click();
    await page.getByLabel('Store members').getByText('Raft leader').first().waitFor();
    assert.equal(await page.getByRole('button', { name: /^Cut off/ }).count(), 0);
    await page.unroute('**/lab/*');
    const chart = page.getByRole('figure').filter({ hasText: 'Memory' }).first();
    await eventually(
      'the caption has a time',
      async () => {
        await chart.getByRole('img').hover();
        assert.match((await chart.locator('figcaption').textContent()) ?? '', /^Memory [\d.]+ [MG]iB at \d+:\d+/);
      },
      120_000,
      500,
    );
  });

  // The map draws tiles above 12 nodes.
  const manyNodes = 500;
  test(`the cluster map stays usable with ${manyNodes} nodes`, async () => {
    const nodes = (await cluster.client()).resource(resourceTypes.nodes);
    for (let first = 0; first < manyNodes; first += 10) {
      const names = Array.from({ length: 10 }, (_, i) => `many-${first + i}`);
      await Promise.all(
        names.map((name) => nodes.create({ apiVersion: 'v1', kind: 'Node', metadata: { name, labels: { many: '' } }, spec: {} })),
      );
    }
    await page.getByRole('link', { name: 'Overview' }).click();
    await page
      .locator('.tile')
      .nth(manyNodes + 1)
      .waitFor();
    assert.equal(await page.locator('.host .pods').count(), 0, 'only a selected node gets a card');
    await page.getByLabel('Filter nodes').fill('node-2');
    await page.getByRole('button', { name: /^node-2: Ready/ }).click();
    await host('node-2').getByLabel('CPU requested').waitFor();
    await host('node-2').getByText('Requested by pods').waitFor();
    await nodes.deleteCollection({ labelSelector: 'many' });
  });

  test('an alert banner is shown while the browser is offline', async () => {
    const banner = page.getByRole('alert').getByText('Disconnected from the cluster');
    await page.context().setOffline(true);
    await banner.waitFor();
    await page.context().setOffline(false);
    await banner.waitFor({ state: 'detached' });
  });

  test('a user signed in with a token sees only what RBAC allows', async () => {
    await cluster.kubectl(['create', 'serviceaccount', 'guest']);
    await cluster.kubectl(['create', 'rolebinding', 'guest', '--clusterrole=view', '--serviceaccount=default:guest']);
    const token = await cluster.kubectl(['create', 'token', 'guest']);
    const session = await page.evaluate('localStorage.getItem("flotilla-token")');
    const statusOf = async (bearer: unknown) =>
      (await fetch(new URL('/k8s/api', page.url()), { headers: { authorization: `Bearer ${bearer}` } })).status;
    const otherSession = (await cluster.flotilla('sign-in', '--token')).stdout.trim();
    assert.equal(await statusOf(session), 200);

    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByLabel('Token').fill(token);
    await eventually('the session has ended on the server', async () => assert.equal(await statusOf(session), 401));
    assert.equal(await statusOf(otherSession), 200);
    assert.equal(await page.getByRole('alert').count(), 0);
    await eventually('access to the pod’s web page is revoked', async () =>
      assert.equal((await podPage.reload())?.status(), 403),
    );
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByLabel('Problems').waitFor();
    await page.goto(new URL('/list/core/v1/nodes', page.url()).href);
    await page.getByText('Your account cannot list resource "nodes"').waitFor();
    await page.getByRole('link', { name: 'Pods', exact: true }).click();
    await page.getByRole('cell').getByRole('link', { name: /^web-/ }).first().waitFor();
    assert.deepEqual(complaints, []);
  });
});
