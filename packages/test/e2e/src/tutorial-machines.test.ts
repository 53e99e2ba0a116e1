// @test tier=release cluster=large timeout=60m
// @test reads=packages/docs/cluster-file.md,packages/docs/dashboard.md,packages/docs/first-application.md
// @test reads=packages/docs/production.md,packages/docs/users.md

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { shellWords } from '@flotilla/base';
import { type Pebble, startPebble } from '@flotilla/process/testing';
import { eventually, feature, fileRequires, findProgram, program } from '@flotilla/testing';
import { checkout } from './harness/checkout.js';
import { output } from './harness/command.js';
import { firstApplication, prepareFirstApplication } from './harness/first-application.js';
import { startOpenIdProvider } from './harness/openid-provider.js';
import { buildPostgresImage } from './harness/postgres-image.js';
import { docsBlock, docsBlocks } from './harness/readme.js';
import { startS3 } from './harness/s3-server.js';
import { whyIsRight } from './harness/why-rule.js';
import { buildRelease } from './systemd/artifacts.js';
import { addCloudVm, cloudUser } from './systemd/cloud-vm.js';
import { Fleet, systemdHosts } from './systemd/fleet.js';
import { bridge, type SystemdHost, slowMs } from './systemd/host.js';

const { after, before, test } = fileRequires(
  ...systemdHosts,
  feature('PostgreSQL', () => existsSync('/usr/lib/postgresql')),
  program('busybox', 'curl', 'dpkg-scanpackages', 'pebble', 'readelf', 'weed'),
);

const page = 'packages/docs/production.md';
/** The most commands that a reader may need for a site with HTTPS, backups and alerts. */
const commandsMax = 15;
const alertsPort = 9093;
/** Substitutes that read the same variables as the public images. The application is healthy once it has reached the database. */
const images = {
  'postgres:17': `export PGDATA=/var/lib/postgresql/data/pg; echo "$POSTGRES_PASSWORD" >/tmp/password
    [ -d $PGDATA ] || initdb --no-sync --pwfile=/tmp/password
    printf 'local all all trust\\nhost all all all scram-sha-256\\n' >$PGDATA/pg_hba.conf; exec postgres -h 0.0.0.0`,
  'miniflux/miniflux:2.2.19': `until psql "$DATABASE_URL" -Atc "select 'OK'" >/tmp/healthcheck; do sleep 2; done
    trap exit TERM; httpd -f -p 8080 -h /tmp & wait`,
};
/** The tutorial's table of ports. The rules are on the bridge, because a VM cannot see its provider's firewall. */
const providerFirewall = `table bridge provider { chain between { type filter hook forward priority 0
  ether type arp accept; tcp flags & (syn | ack) != syn accept; ip daddr ${bridge.network}.14 tcp dport 8333 accept
  tcp dport { 80, 443, 2379, 2380, 6443 } accept; udp dport 51820 accept; udp sport 51820 accept; drop; }; }`;

const usedBlocks = new Set<string>();
/** Each command line that the reader has entered, including repeated ones, logins and printed advice. */
const entered: string[] = [];
const alerts: string[] = [];
const alertReceiver = createServer(async (request, response) => {
  alerts.push(await readText(request).catch(String));
  response.end();
});
let fleet: Fleet;
let pebble: Pebble;
/** The reader's clone on the workstation, which is this machine. */
let clone: string;
let vm1: SystemdHost;
let vm2: SystemdHost;
let vm3: SystemdHost;
/** Serves S3, and later joins the cluster. */
let vm4: SystemdHost;
let s3: Awaited<ReturnType<typeof startS3>>;

/** Returns a block of the tutorial with the test's addresses, and counts its commands. A here-document or a continued line is part of its command. */
function step(text: string): string {
  const block = docsBlock(page, text);
  usedBlocks.add(block);
  const commands = block.replace(/<<'?EOF.*^EOF$/ms, '').replaceAll('\\\n', '');
  entered.push(...commands.trim().split('\n'));
  return block.replaceAll('203.0.113', bridge.network);
}

const pathOf = (name: string) => findProgram(name) ?? assert.fail(`${name} is not installed`);
const write = (name: string, text: string) => writeFileSync(join(clone, name), text, { mode: 0o755 });
const onWorkstation = (script: string, stdin = '') =>
  output('bash', ['-ec', script], {
    cwd: clone,
    env: { PATH: `${clone}/bin:${process.env['PATH']}`, CURL_HOME: clone },
    stdin,
    timeoutMs: slowMs,
  });
/** Runs commands in the root shell that the tutorial opens. */
const inRootShell = (script: string, vm = vm1) =>
  onWorkstation(docsBlock(page, 'sudo -i').replace('203.0.113.11', vm.address), `set -e\n${script}`);
const withKubectl = (script: string, vm = vm1) => inRootShell(`export KUBECONFIG=/var/lib/flotilla/kubeconfig\n${script}`, vm);
const withS3 = (script: string) => script.replace(/AWS_ACCESS.*…/, s3.environment.join(' ')).replace(/s3:\S+/, s3.repository);
const prints = (command: () => Promise<string>, pattern: RegExp) =>
  eventually(`the output matches ${pattern}`, async () => assert.match(await command(), pattern), 300_000, 5_000);
const sql = (statement: string) => withKubectl(`kubectl -n site exec db-0 -- psql -Atc "${statement}"`);
const healthAt = (vm: SystemdHost) =>
  onWorkstation(`curl -sS --max-time 20 --connect-to ::${vm.address}: https://site.example.com/healthcheck`);

before(async () => {
  clone = mkdtempSync(join(tmpdir(), 'workstation-'));
  fleet = new Fleet();
  await fleet.start();
  await output('nft', [providerFirewall]);
  vm1 = await addCloudVm(fleet, 'vm1', 'rhel');
  vm2 = await addCloudVm(fleet, 'vm2', 'ubuntu');
  vm3 = await addCloudVm(fleet, 'vm3', 'debian');
  vm4 = await addCloudVm(fleet, 'vm4', 'debian');

  // The release gets this machine's Node.js, because the test cannot download the official one.
  step('pnpm dist');
  await buildRelease(dirname(dirname(process.execPath)), join(clone, 'dist'));
  symlinkSync(join(checkout, 'scripts'), join(clone, 'scripts'));
  mkdirSync(join(clone, 'bin'));
  // ssh ignores $HOME, so a wrapper gives it the reader's key.
  const sshFlags = `-F none -i ${fleet.sshKey} -oUserKnownHostsFile=${clone}/known_hosts -oStrictHostKeyChecking=accept-new`;
  write('bin/ssh', `#!/bin/sh\nexec ${pathOf('ssh')} ${sshFlags} "$@"`);

  pebble = await startPebble(bridge.address, 86_400);
  await pebble.resolve('site.example.com', vm2.address);
  write('root.crt', pebble.root);
  write('.curlrc', `cacert root.crt\nresolve site.example.com:443:${vm1.address}\nresolve site.example.com:80:${vm1.address}\n`);
  await once(alertReceiver.listen(alertsPort, bridge.address), 'listening');
  vm4.copy(pathOf('weed'), '/usr/local/bin/weed');
  s3 = await startS3({ address: () => vm4.address, output: (_, ...command) => vm4.output(shellWords(...command)) }, vm4.name);
  const createBucket = `printf 's3.bucket.create -name backups\\ns3.bucket.list\\n' | weed shell -master ${vm4.address}:9333`;
  await prints(() => vm4.output(createBucket), /backups\s+size/);
});
after(async () => {
  pebble?.stop();
  alertReceiver.close();
  alertReceiver.closeAllConnections();
  await fleet?.end();
  rmSync(clone, { recursive: true, force: true });
});

test('three empty hosts, one with firewalld and one with ufw, form a cluster by the printed advice', async () => {
  for (const vm of [vm1, vm2, vm3])
    assert.equal(await vm.output('command -v node flotilla runc conntrack restic wg wireguard-go || true'), '');
  await onWorkstation(step('cat >cluster.yaml'));
  const refusal = await onWorkstation(`! ${step('create cluster').trim()} 2>&1`);
  assert.doesNotMatch(refusal, /^vm3 +\[ERROR/m);
  for (const vm of [vm1, vm2]) {
    const advice = new RegExp(`Run this on ${vm.name}:\\s+(.*)`).exec(refusal)?.[1] ?? assert.fail(refusal);
    entered.push(`ssh ${cloudUser}@${vm.address}`, advice);
    await vm.output(advice, cloudUser);
  }
  assert.match(await onWorkstation(step('create cluster')), /^The cluster site is up\.$/m);
});

test('the application reaches its database, and every VM serves it over HTTPS', async () => {
  // This stands in for the public registry.
  await onWorkstation(`ssh root@${vm1.address} flotilla image load - <${await buildPostgresImage(clone, images)}`);
  step('sudo -i');
  await inRootShell(step('cat >site.yaml').replace('{ acceptTerms: "true" }', JSON.stringify(pebble.settings)));
  await inRootShell(step('flotilla apply'));
  assert.match(await onWorkstation(step('curl --fail')), /^OK$/m);
  for (const vm of [vm2, vm3]) await prints(() => healthAt(vm), /^OK$/m);
  assert.match(await onWorkstation('curl -sI http://site.example.com/'), /^HTTP\S+ 308/);
});

test('backups and alerts are turned on', async () => {
  // The reader needs no kubectl yet. The test uses it to give the backup something to keep.
  for (const vm of [vm1, vm2]) vm.copy(pathOf('kubectl'), '/usr/local/bin/kubectl');
  await sql('create table kept as select 42');
  await inRootShell(withS3(step('backup schedule')));
  await inRootShell(`FLOTILLA_ALERT_WEBHOOK=http://${bridge.address}:${alertsPort}/api/v2/alerts ${step('alerts set')}`);
  assert.notEqual(alerts.length, 0);
  const status = `${step('flotilla status').trim()} 2>&1`;
  await prints(() => inRootShell(status), /Last backup: \S+, complete/);
});

test(`that took at most ${commandsMax} commands`, () => {
  assert.equal(entered.at(-1), 'flotilla status');
  assert.ok(entered.length <= commandsMax, entered.join('\n'));
});

test("the reader has the site's password, and a kubeconfig for the workstation", async () => {
  assert.match(await inRootShell(step('grep ADMIN_PASSWORD')), /: [0-9a-f-]{36}$/m);
  await prints(() => onWorkstation('kubectl --kubeconfig=site.kubeconfig get nodes'), /vm3 +Ready/);
});

test("the workstation gets a copy of the site's manifest, and a kubeconfig for another VM", async () => {
  assert.match(await onWorkstation(`${step('/root/site.yaml')}cat site.yaml`), /ADMIN_PASSWORD/);
  const info = await onWorkstation(`${step('>site.kubeconfig')}kubectl --kubeconfig=site.kubeconfig cluster-info`);
  assert.ok(info.includes(`https://${vm2.address}:6443`), info);
});

test('"sudo flotilla" works on each VM, and is linked into /usr/bin only where sudo needs that', async () => {
  for (const vm of [vm1, vm2]) await prints(() => vm.output('sudo flotilla get nodes', cloudUser), /vm3 +Ready/);
  await vm2.output('test ! -L /usr/bin/flotilla');
});

test('the scheduled backup restores the deleted site with its data', async () => {
  await inRootShell(step('export KUBECONFIG') + withS3(step('backup restore')));
  assert.equal(await sql('table kept'), '42\n');
  await prints(() => healthAt(vm1), /^OK$/m);
});

test('why finds no problem in the site', () => whyIsRight((line) => inRootShell(line), { namespace: 'site' }));

test("all of the tutorial's commands have run", () => {
  assert.deepEqual(
    docsBlocks(page).filter((block) => !usedBlocks.has(block)),
    [],
  );
});

test('the first application runs on machines', async () => {
  const commands = firstApplication('ssh admin@')
    .replace(/^ssh -N .*/m, '')
    .replaceAll('203.0.113.11', vm1.address);
  await onWorkstation(`${await prepareFirstApplication(clone)}\n${commands}`);
  const curl = `${firstApplication('curl --fail').trim()} --connect-to ::${vm1.address}:`;
  assert.equal(await inRootShell(curl), firstApplication('<h1>'));
});

test('the dashboard runs on a control plane, and requires the sign-in', async () => {
  await vm1.output(`(${docsBlock('packages/docs/dashboard.md', 'flotilla dashboard')}) </dev/null >dashboard.log 2>&1 &`);
  const nodes = 'curl -sS http://127.0.0.1:8480/k8s/api/v1/nodes';
  await prints(() => vm1.output(nodes), /Unauthorized|Forbidden/);
  const code = /8480\/login\/(\S+)/.exec(await vm1.output('cat dashboard.log'))?.[1];
  const { token } = JSON.parse(await vm1.output(`curl -sS --json '{"code": "${code}"}' http://127.0.0.1:8480/sign-in`));
  assert.match(await vm1.output(`${nodes} --oauth2-bearer ${token}`), /"vm3"/);
});

test("a user's kubeconfig works on a workstation, which cannot resolve the endpoint", async () => {
  write('user.kubeconfig', await vm3.output('flotilla user create ada --role view'));
  await prints(() => onWorkstation('kubectl --kubeconfig=user.kubeconfig auth whoami'), /ada/);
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
    docsBlock('packages/docs/users.md', text).replace('https://id.example.com', issuer).replace('203.0.113.11', vm1.address);
  const credential = { apiVersion: 'client.authentication.k8s.io/v1beta1', kind: 'ExecCredential', status: { token } };
  write('kubectl-oidc_login', `#!/bin/sh\n[ $1 = get-token ] && echo '${JSON.stringify(credential)}'`);
  vm1.copy(caFile, '/etc/oidc.crt');
  vm1.copy(join(clone, 'kubectl-oidc_login'), '/usr/local/bin/kubectl-oidc_login');
  await vm1.output(users('oidc.yaml').replace('\nEOF', '\n  oidc-ca-file: /etc/oidc.crt\nEOF'));
  await withKubectl(users('rolebinding developers'));
  const kubectl = 'kubectl --kubeconfig=oidc.kubeconfig';
  await prints(() => vm1.output(`${kubectl} auth whoami`), /dora@example\.com.*oidc:developers/s);
  await vm1.output(`${kubectl} create configmap hers`);
  await assert.rejects(vm1.output(`${kubectl} -n site get secrets`), /Forbidden/);
});

test('while the first VM is off, kubectl works on another, and an alert names the first', async () => {
  await vm1.cutPower();
  alerts.length = 0;
  await prints(() => withKubectl('kubectl --request-timeout=20s get nodes', vm2), /vm2 +Ready/);
  await prints(async () => alerts.join('\n'), /"summary":"[^"]*vm1/);
});

test("the cluster file's example works on empty VMs, and a node joins that cluster by a printed command", async () => {
  await fleet.removeHosts();
  await output('nft', ['delete table bridge provider']);
  const node1 = await addCloudVm(fleet, 'node1', 'debian');
  const node2 = await addCloudVm(fleet, 'node2', 'debian');
  const example = (text: string) => docsBlock('packages/docs/cluster-file.md', text).replace(/^scripts\/pnpm dist.*/m, '');
  const edits = `s/192.0.2.11/${node1.address}/; s/192.0.2.12/${node2.address}/; s/ubuntu/${cloudUser}/; s,~/.ssh/id_ed25519,${fleet.sshKey},`;
  await onWorkstation(`${example('create config')}sed -i '${edits}' config-sample.yaml\n${example('create cluster')}`);

  const node3 = await addCloudVm(fleet, 'node3', 'debian');
  node3.copy(join(clone, 'dist'), '/root/dist');
  const command = await onWorkstation('scripts/flotilla token create --print-join-command --kubeconfig sample.kubeconfig');
  await node3.output(command.replace('flotilla', 'sh dist/install.sh'));
  await prints(
    () => onWorkstation('kubectl --kubeconfig=sample.kubeconfig get nodes'),
    /node1 +Ready.*node2 +Ready.*node3 +Ready/s,
  );
});
