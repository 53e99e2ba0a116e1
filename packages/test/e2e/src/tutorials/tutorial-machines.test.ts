// @test tier=release cluster=large timeout=60m
// @test reads=packages/docs/setup/cluster-file.md,packages/docs/try/dashboard.md,packages/docs/applications/first-*.md
// @test reads=packages/docs/setup/production.md,packages/docs/security/users.md

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { fileRequires } from '@flotilla/testing';
import { output } from '../harness/command.ts';
import {
  dockerWithFirstApplication,
  firstApplication,
  firstManifests,
  writeFirstManifests,
} from '../harness/first-application.ts';
import { startOpenIdProvider } from '../harness/openid-provider.ts';
import { docsBlock, docsBlocks } from '../harness/readme.ts';
import { whyIsRight } from '../harness/why-rule.ts';
import { addCloudVm, cloudUser } from '../systemd/cloud-vm.ts';
import { bridge, type SystemdHost } from '../systemd/host.ts';
import { prints, TutorialCluster, tutorialHosts, tutorialPage } from '../systemd/tutorial-cluster.ts';
import { TutorialSteps } from '../systemd/tutorial-steps.ts';

const { after, before, test } = fileRequires(...tutorialHosts);

/** The most commands that a reader may need for a site with HTTPS, backups and alerts. */
const commandsMax = 15;

const cluster = new TutorialCluster();
const steps = new TutorialSteps(cluster);
const { alerts, clone, fleet } = cluster;
const { entered, usedBlocks } = steps;
let vm1: SystemdHost;
let vm2: SystemdHost;
let vm3: SystemdHost;
/** Serves S3, and later joins the cluster. */
let vm4: SystemdHost;

before(async () => {
  await cluster.start();
  [vm1, vm2, vm3, vm4] = [cluster.vm(0), cluster.vm(1), cluster.vm(2), cluster.services.s3Host];
});
after(() => cluster.end());

test('three empty hosts, one with firewalld and one with ufw, form a cluster by the printed advice', () => steps.createCluster());

test('the application reaches its database, and every VM serves it over HTTPS', () => steps.startSite());

test('backups and alerts are turned on', () => steps.turnOnBackupsAndAlerts());

test(`that took at most ${commandsMax} commands`, () => {
  assert.equal(entered.at(-1), 'flotilla status');
  assert.ok(entered.length <= commandsMax, entered.join('\n'));
});

test("the reader has the site's password, and a kubeconfig for the workstation", async () => {
  assert.match(await cluster.inRootShell(steps.step('grep ADMIN_PASSWORD')), /: [0-9a-f-]{36}$/m);
  await prints(() => cluster.onWorkstation(steps.step('export KUBECONFIG')), /vm3 +Ready/);
});

test("the workstation gets a copy of the site's manifest, and a kubeconfig for another VM", async () => {
  assert.match(await cluster.onWorkstation(`${steps.step('/root/site.yaml')}cat site.yaml`), /ADMIN_PASSWORD/);
  const info = await cluster.onWorkstation(`${steps.step('>site.kubeconfig')}kubectl --kubeconfig=site.kubeconfig cluster-info`);
  assert.ok(info.includes(`https://${vm2.address}:6443`), info);
});

test('"sudo flotilla" works on each VM, and is linked into /usr/bin only where sudo needs that', async () => {
  for (const vm of [vm1, vm2]) await prints(() => vm.output('sudo flotilla get nodes', cloudUser), /vm3 +Ready/);
  await vm2.output('test ! -L /usr/bin/flotilla');
});

test('the scheduled backup restores the deleted site with its data', async () => {
  await cluster.inRootShell(cluster.withS3(steps.step('backup restore')));
  await cluster.isServedAt(vm1.address);
  assert.equal(await cluster.sql('table kept'), '42\n');
});

test('why finds no problem in the site', () => whyIsRight((line) => cluster.inRootShell(line), { namespace: 'site' }));

test("all of the tutorial's commands have run, except those for a Compose file, which the test of one VM runs", () => {
  assert.deepEqual(
    docsBlocks(tutorialPage).filter((block) => !usedBlocks.has(block)),
    [docsBlock(tutorialPage, 'services:'), docsBlock(tutorialPage, 'compose.yaml')],
  );
});

test('the first manifests run on machines', async () => {
  writeFirstManifests(clone);
  cluster.write('bin/docker', await dockerWithFirstApplication(clone));
  const printed = await cluster.onWorkstation(`${firstManifests('./scripts/flotilla').trim()} --kubeconfig site.kubeconfig`);
  assert.match(printed, /built by docker, to be loaded.*myapp\.localhost/s);
  const curl = `${firstApplication('curl --fail').trim().replace('shop', 'myapp')} --connect-to ::${vm1.address}:`;
  assert.equal(await cluster.inRootShell(curl), firstApplication('<h1>'));
});

test('the dashboard runs on a workstation, and requires its link', async () => {
  const command = docsBlock('packages/docs/try/dashboard.md', 'flotilla dashboard').replace(/ *#.*/s, '');
  const nodes = 'curl -sS http://127.0.0.1:8480/k8s/api/v1/nodes';
  const script = [
    `${command.replace('flotilla', './scripts/flotilla')} --sign-in-link </dev/null >dashboard.log 2>&1 &`,
    'trap "kill $!" EXIT',
    'for _ in $(seq 60); do grep -q /login/ dashboard.log && break; sleep 1; done',
    nodes,
    `code=$(sed -n 's,.*8480/login/,,p' dashboard.log)`,
    `token=$(curl -sS --json "{\\"code\\": \\"$code\\"}" http://127.0.0.1:8480/sign-in | cut -d '"' -f 4)`,
    `${nodes} --oauth2-bearer "$token"`,
  ];
  assert.match(await cluster.onWorkstation(script.join('\n')), /(Unauthorized|Forbidden).*"vm3"/s);
});

test("a user's kubeconfig works on a workstation, which cannot resolve the endpoint", async () => {
  cluster.write('user.kubeconfig', await vm3.output('flotilla user create ada --role view --all-namespaces'));
  await prints(() => cluster.onWorkstation('kubectl --kubeconfig=user.kubeconfig auth whoami'), /ada/);
});

test('a printed join command works on a new VM, which cannot resolve the endpoint', async () => {
  await vm1.output(`firewall-cmd --zone=trusted --add-source=${vm4.address}`);
  await vm2.output(`ufw allow from ${vm4.address}`);
  vm4.copy(join(clone, 'dist'), '/root/dist');
  await vm4.output((await vm1.output('flotilla certs upload')).replace('flotilla', 'sh dist/install.sh'));
  await prints(() => vm4.output('flotilla get nodes'), /vm4 +Ready/);
  assert.equal((await vm4.output('getent hosts api.flotilla.local')).split(' ')[0], vm4.address);
});

test("an OpenID provider's group gets its role in a running cluster", async (t) => {
  const claims = { aud: 'flotilla', email: 'dora@example.com', groups: ['developers'] };
  const { issuer, caFile, token, stop } = await startOpenIdProvider(bridge.address, claims);
  t.after(stop);
  const users = (text: string) =>
    docsBlock('packages/docs/security/users.md', text)
      .replace('https://id.example.com', issuer)
      .replace('203.0.113.11', vm1.address);
  const credential = { apiVersion: 'client.authentication.k8s.io/v1beta1', kind: 'ExecCredential', status: { token } };
  cluster.write('kubectl-oidc_login', `#!/bin/sh\n[ $1 = get-token ] && echo '${JSON.stringify(credential)}'`);
  vm1.copy(caFile, '/etc/oidc.crt');
  vm1.copy(join(clone, 'kubectl-oidc_login'), '/usr/local/bin/kubectl-oidc_login');
  await vm1.output(users('oidc.yaml').replace('\nEOF', '\n  oidc-ca-file: /etc/oidc.crt\nEOF'));
  await cluster.inRootShell(users('rolebinding developers'));
  const kubectl = 'kubectl --kubeconfig=oidc.kubeconfig';
  await prints(() => vm1.output(`${kubectl} auth whoami`), /dora@example\.com.*oidc:developers/s);
  await vm1.output(`${kubectl} create configmap hers`);
  await assert.rejects(vm1.output(`${kubectl} -n site get secrets`), /Forbidden/);
});

test('while the first VM is off, kubectl works on another, and an alert names the first', async () => {
  await vm1.cutPower();
  alerts.length = 0;
  await prints(() => cluster.inRootShell('kubectl --request-timeout=20s get nodes', vm2), /vm2 +Ready/);
  await prints(async () => alerts.join('\n'), /"summary":"[^"]*vm1/);
});

test("the cluster file's example works on empty VMs, and a node joins that cluster by a printed command", async () => {
  await fleet.removeHosts();
  await output('nft', ['delete table bridge provider']);
  const node1 = await addCloudVm(fleet, 'node1', 'debian');
  const node2 = await addCloudVm(fleet, 'node2', 'debian');
  const example = (text: string) => docsBlock('packages/docs/setup/cluster-file.md', text).replace(/^scripts\/pnpm dist.*/m, '');
  const edits = `s/192.0.2.11/${node1.address}/; s/192.0.2.12/${node2.address}/; s/ubuntu/${cloudUser}/; s,~/.ssh/id_ed25519,${fleet.sshKey},`;
  await cluster.onWorkstation(`${example('create config')}sed -i '${edits}' config-sample.yaml\n${example('create cluster')}`);

  const node3 = await addCloudVm(fleet, 'node3', 'debian');
  node3.copy(join(clone, 'dist'), '/root/dist');
  const command = await cluster.onWorkstation(
    'scripts/flotilla token create --print-join-command --kubeconfig sample.kubeconfig',
  );
  await node3.output(command.replace('flotilla', 'sh dist/install.sh'));
  await prints(
    () => cluster.onWorkstation('kubectl --kubeconfig=sample.kubeconfig get nodes'),
    /node1 +Ready.*node2 +Ready.*node3 +Ready/s,
  );
});
