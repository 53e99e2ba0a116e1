// @test tier=release cluster=large timeout=60m
// @test reads=packages/docs/setup/one-vm.md,packages/docs/setup/production.md,packages/docs/setup/cluster-file.md
// @test reads=packages/docs/setup/install.md,packages/docs/operate/backup.md,packages/examples/blog

import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeIn, fileRequires, program } from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { busyboxLayer } from '../harness/public-images.ts';
import { assertShownOutput, docsBlock, docsBlocks } from '../harness/readme.ts';
import { bridge } from '../systemd/host.ts';
import { alertsUrl, prints, TutorialCluster, tutorialHosts, tutorialPage } from '../systemd/tutorial-cluster.ts';
import { newEngine, startEngine } from '../systemd/workstation-docker.ts';

const docker = program('docker', 'docker-buildx', 'docker-compose', 'dockerd');
const { after, before, describe, test } = fileRequires(...tutorialHosts, docker);

const page = 'packages/docs/setup/one-vm.md';
const cluster = new TutorialCluster();
const engine = newEngine(cluster);
const project = join(cluster.clone, 'shop');
const usedBlocks = new Set<string>();
const sitePage = /This site runs on Flotilla/;

const withOwnNames = (text: string) => text.replaceAll('203.0.113', bridge.network).replaceAll('~/shop', project);

function step(text: string, from = page): string {
  const block = docsBlock(from, text);
  usedBlocks.add(block);
  return withOwnNames(block);
}

const onWorkstation = (script: string) => cluster.onWorkstation(`exec 2>&1\n${script}`);
const readNote = () => cluster.inRootShell('flotilla exec -n shop deployment/notes -- cat /data/note');

/** Gives each host of a cluster file both addresses, in the way that the page on cluster files shows. */
function inPrivateNetwork(script: string): string {
  const line = step('internalAddress', 'packages/docs/setup/cluster-file.md').trim();
  return script.replace(/- \{ name: vm(\d).*/g, (_, number) =>
    line.replace('vm1', `vm${number}`).replaceAll('.11,', `.1${number},`),
  );
}

before(async () => {
  await cluster.start();
  await cluster.services.pebble.resolve('site.example.com', cluster.vm(0).address);

  // The VMs have only root's login. They reach each other only in a private network, which the workstation cannot reach.
  for (const vm of [...cluster.vms, cluster.services.s3Host])
    await vm.output(`rm /usr/bin/sudo; ip address add ${vm.address.replace(bridge.network, '10.0.0')}/24 dev host0`);
  const vms = `{ ${cluster.vms.map(({ address }) => address).join(', ')} }`;
  await output('nft', [`insert rule bridge provider between ip saddr ${vms} ip daddr ${vms} drop`]);

  await startEngine(cluster, engine);
  await onWorkstation(`tar -C ${await busyboxLayer(cluster.clone)} -c . | docker import --change 'ENV PATH=/bin' - busybox:1.37`);

  cpSync(join(checkout, 'packages/examples/blog'), project, { recursive: true });
  const notes = '  notes: { build: ., init: true, volumes: [data:/data] }\nvolumes: { data: {} }\n';
  appendFileSync(join(project, 'compose.yaml'), notes);
});
after(() => engine.remove());
after(() => cluster.end());

describe('one VM', () => {
  test('gets Flotilla from the workstation', async () => {
    step('pnpm dist');
    await onWorkstation(inPrivateNetwork(step('cat >cluster.yaml')));
    await cluster.create(step('create cluster'));
    step('is up');
  });

  test('serves the Compose file under its address, and the release prints what the page shows', async () => {
    assertShownOutput(await onWorkstation(step('--site web=203')), step('Released in'));
    assert.match(await onWorkstation(step('--silent http://')), sitePage);
    await cluster.inRootShell("flotilla exec -n shop deployment/notes -- sh -c 'echo kept >/data/note'");
  });

  test('then serves it under a name with HTTPS, and no longer under the address', async () => {
    const acme = JSON.stringify(cluster.services.pebble.settings);
    await onWorkstation(step('flotilla-acme').replace('{ acceptTerms: "true" }', acme));
    await onWorkstation(step('--site web=site'));

    assert.match(await onWorkstation(step('https://site.example.com/')), sitePage);
    assert.match(await onWorkstation('curl -sI http://site.example.com/'), /^HTTP\S+ 308/);
    assert.match(await onWorkstation(`curl -sI http://${cluster.vm(0).address}/`), /^HTTP\S+ 404/);
    await prints(() => onWorkstation(step('flotilla why')), /No problems found/);
  });

  test('creates a backup in a bucket with a region', async () => {
    step('ssh root@');
    await cluster.inRootShell(cluster.withS3(step('backup schedule')));
    await prints(() => cluster.inRootShell(step('flotilla status')), /Last backup: \S+, complete/);
    assertShownOutput(await cluster.inRootShell(step('flotilla status')), step('Last backup'));
  });

  test("gets a volume's earlier data back, as the page on backups says", async () => {
    const backups = (text: string) => docsBlock('packages/docs/operate/backup.md', text);
    const withBucket = (script: string) =>
      cluster.inRootShell(cluster.withS3(`${step('backup schedule').split('\n')[0]}\n${script}`));
    const [id] =
      /\b[0-9a-f]{8}\b/.exec(await withBucket(backups('backup list --repository'))) ?? assert.fail('no backup is listed');
    await cluster.inRootShell("flotilla exec -n shop deployment/notes -- sh -c 'echo spoiled >/data/note'");

    await withBucket(
      backups('delete pvc').replaceAll('ID', id).replace('deployment db', 'deployment notes').replace('db-data', 'data'),
    );
    await prints(readNote, /^kept$/m);
    // The latest backup has the spoiled data, and a later test restores the latest.
    await cluster.inRootShell('flotilla backup now');
  });

  test("is shown in the workstation's dashboard", async () => {
    const script = [
      `${step('flotilla dashboard').trim()} --sign-in-link </dev/null >dashboard.log 2>&1 &`,
      'trap "kill $!" EXIT',
      'for _ in $(seq 120); do grep -q /login/ dashboard.log && break; sleep 1; done',
      `code=$(sed -n 's,.*8480/login/,,p' dashboard.log)`,
      `token=$(curl -sS --json "{\\"code\\": \\"$code\\"}" http://127.0.0.1:8480/sign-in | cut -d '"' -f 4)`,
      'cat dashboard.log',
      'curl -sS --oauth2-bearer "$token" http://127.0.0.1:8480/k8s/apis/apps/v1/namespaces/shop/deployments',
    ];
    const printed = await onWorkstation(script.join('\n'));
    assertShownOutput(printed, step('/login/').replace(/^http.*/m, ''));
    assert.match(printed, /"name": ?"web"/);
  });

  test("gets a change, and the page's daily commands take it back", async () => {
    writeFileSync(join(project, 'index.html'), 'changed');
    await onWorkstation(step('compose.yaml --kubeconfig', tutorialPage));
    assert.match(await onWorkstation(step('https://site.example.com/')), /changed/);

    const commands = codeIn(join(checkout, page)).filter((code) => /^scripts\/flotilla .*-n shop/.test(code));
    const script = commands.map((command) => command.replace('-n shop', '$& --kubeconfig site.kubeconfig')).join('\n');
    assert.match(await onWorkstation(script), /shop +3 .*response:200.*^www$.*Rolled back/ms);
    assert.match(await onWorkstation(step('https://site.example.com/')), sitePage);
  });

  test('has run every command of its page', () => {
    assert.deepEqual(
      docsBlocks(page).filter((block) => !usedBlocks.has(block)),
      [],
    );
  });
});

describe('three VMs', () => {
  const onThree = (text: string) => step(text, tutorialPage);

  test('grow from the first, and each serves the site, which has kept its data', async () => {
    await onWorkstation(inPrivateNetwork(onThree('cat >cluster.yaml')));
    await cluster.create(onThree('create cluster'));

    for (const { address } of cluster.vms)
      await prints(() => onWorkstation(`curl -sS -m 10 --connect-to '::${address}:' https://site.example.com/`), sitePage);
    assert.equal(await readNote(), 'kept\n');
  });

  test('run two containers of the site on different VMs', async () => {
    const file = join(project, 'compose.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('services:\n  web:\n', onThree('services:')));
    await onWorkstation(onThree('compose.yaml --kubeconfig'));

    const pods = await cluster.inRootShell('flotilla get pods -n shop -o wide');
    const nodes = [...pods.matchAll(/^web-.* Running .* (vm\d)/gm)].map(([, node]) => node);
    assert.equal(new Set(nodes).size, 2, pods);
  });

  test("send alerts, and restore the first VM's backup, without kubectl", async () => {
    await cluster.inRootShell(`FLOTILLA_ALERT_WEBHOOK=${alertsUrl} ${onThree('alerts set')}`);
    assert.notEqual(cluster.alerts.length, 0);

    await cluster.inRootShell(cluster.withS3(onThree('backup restore')).replaceAll('namespace site', 'namespace shop'));
    await prints(readNote, /^kept$/m);
    await prints(() => onWorkstation('curl -sS -m 10 https://site.example.com/'), sitePage);
  });

  test('give the workstation a kubeconfig for another VM', async () => {
    await onWorkstation(onThree('>site.kubeconfig'));
    assert.match(readFileSync(join(cluster.clone, 'site.kubeconfig'), 'utf8'), RegExp(`//${cluster.vm(1).address}:6443`));
    assert.match(await onWorkstation('scripts/flotilla get nodes --kubeconfig site.kubeconfig'), /vm3 +Ready/);
  });
});

test('the commands with which init ends release the Compose file on a VM behind NAT', async () => {
  const vm = cluster.services.s3Host;
  for (const other of cluster.vms) await other.cutPower();
  vm.copy(join(cluster.clone, 'dist'), '/root/dist');
  const install = docsBlock('packages/docs/setup/install.md', 'init --schedulable').trim();
  const privateAddress = vm.address.replace(bridge.network, '10.0.0');
  const first = await vm.output(`cd dist; ${install} --apiserver-advertise-address ${privateAddress}`);

  const flag = /repeat "flotilla init" with (--node-external-ip) PUBLIC_ADDRESS/.exec(first)?.[1] ?? assert.fail(first);
  const printed = await vm.output(`flotilla init ${flag} ${vm.address}`);
  const commands = printed.slice(printed.indexOf('To release your Compose file')).match(/^ {2}.*/gm) ?? [];
  await onWorkstation(commands.join('\n').replace('PATH', project).replace('SERVICE', 'web'));
  assert.match(await onWorkstation(`curl -fsS http://${vm.address}/`), /changed/);
});
