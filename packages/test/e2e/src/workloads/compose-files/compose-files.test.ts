// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { TestAuthority } from '@flotilla/process/testing';
import { eventually, fileRequires, isolatedNetwork, privileged, program, systemChanges, until } from '@flotilla/testing';
import { flotilla, TestCluster } from '../../harness/cluster.ts';
import { output, run } from '../../harness/command.ts';
import { DockerEngine } from '../../harness/docker-engine.ts';
import { busyboxLayer } from '../../harness/public-images.ts';
import { namespaceHosts } from '../../harness/requirements.ts';
import { comparedProjects, dockerfiles, plainImage } from './projects.ts';
import { siteFiles, sitePassword } from './sites.ts';

const programs = program('busybox', 'curl', 'docker', 'docker-buildx', 'docker-compose', 'dockerd', 'nft', 'runc');
const { after, before, test } = fileRequires(systemChanges, privileged, isolatedNetwork, namespaceHosts, programs);

const root = mkdtempSync(join(tmpdir(), 'flotilla-compose-files-'));
const timeoutMs = 300_000;
let cluster: TestCluster;
let engine: DockerEngine;

const docker = (cwd: string, ...args: readonly string[]) => output('docker', args, { cwd, env: engine.env, timeoutMs });
const deploy = (cwd: string, ...args: readonly string[]) =>
  run(flotilla, ['deploy', '--state-dir', cluster.stateDir, '-f', 'compose.yaml', ...args], { cwd, env: engine.env, timeoutMs });

async function released(cwd: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await deploy(cwd, ...args);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

/** Runs a script in the service's pod that is not being deleted. */
async function inPod(namespace: string, service: string, script: string): Promise<string> {
  const selector = `flotilla.local/service=${service.toLowerCase().replaceAll('_', '-')}`;
  const { items } = JSON.parse(await cluster.kubectl(['get', 'pods', '-n', namespace, '-l', selector, '-o', 'json']));
  const { metadata } = items.find((pod: { metadata: object }) => !('deletionTimestamp' in pod.metadata));
  return cluster.kubectl(['exec', '-n', namespace, metadata.name, '--', 'sh', '-ec', script]);
}

function writeFiles(directory: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode: path.endsWith('.sh') ? 0o755 : 0o644 });
  }
  return directory;
}

before(async () => {
  engine = new DockerEngine();
  const upArgs = ['--disable=metrics'];
  const started = TestCluster.start({ hosts: 'namespaces', nodes: 1, controlPlanes: 1, bare: true, upArgs });
  [cluster] = await Promise.all([started, engine.start('test'), busyboxLayer(root)]);
  for (const [tag, text] of Object.entries(dockerfiles))
    await docker(writeFiles(root, { Dockerfile: text }), 'buildx', 'build', '--quiet', '--network=none', '--tag', tag, '.');
});
after(async () => {
  await Promise.all([cluster?.wipe(), engine?.remove()]);
  rmSync(root, { recursive: true });
});

for (const { name, files, changes, probes } of comparedProjects) {
  test(`the containers of the project "${name}" see the same as under Docker Compose`, async () => {
    // Each has its own directory and name, because Flotilla would ask about Docker's data.
    const [forDocker, forFlotilla] = [join(root, `docker-${name}`), join(root, name)];
    for (const written of changes === undefined ? [files] : [files, changes]) {
      for (const directory of [forDocker, forFlotilla]) writeFiles(directory, written);
      await Promise.all([docker(forDocker, 'compose', 'up', '--build', '--detach'), released(forFlotilla)]);

      for (const [service, script, pattern] of probes) {
        const [expected, actual] = await Promise.all([
          docker(forDocker, 'compose', 'exec', '-T', service, 'sh', '-ec', script),
          inPod(name, service, script),
        ]);
        assert.match(expected, pattern);
        assert.equal(actual, expected, `${service}: ${script}`);
      }
    }
    await docker(forDocker, 'compose', 'down', '--timeout=0');
  });
}

test('a repetition changes nothing, and does not run the migration', async () => {
  assert.match(await released(join(root, 'data')), /^Nothing to change/);
});

test('a pod spec has no password that a variable has put into a command', async () => {
  const specs = await cluster.kubectl(['get', 'deployments,configmaps', '-n', 'processes', '-o', 'json']);
  assert.doesNotMatch(specs, /pa\$+word/);
});

test("an address that was resolved once outlasts a release, and another project's services cannot use it", async () => {
  const address = (await inPod('networks', 'proxy', 'ping -c1 the_app | head -n1')).replace(/.*\((.*)\).*/s, '$1');
  const request = `timeout 2 wget -qO- http://${address}:7001/ || echo unreachable`;
  const override = 'services: { My_App: { environment: { VERSION: 2 }, expose: [7001] } }';
  const directory = writeFiles(join(root, 'networks'), { 'next.yaml': override });
  assert.match(await released(directory, '-f', 'next.yaml'), /deployment\/my-app is ready/);

  assert.equal(await inPod('networks', 'proxy', request), 'app\n');
  assert.equal(await inPod('data', 'app', request), 'unreachable\n');
});

test("Docker's data stops a release until the owner chooses, and a copy has its files and owners", async () => {
  const service = `{ image: ${plainImage}, volumes: ["kept:/seed", "./state:/state"] }`;
  const directory = writeFiles(join(root, 'moved'), { 'compose.yaml': `services: { db: ${service} }\nvolumes: { kept: {} }` });
  const listing = `find /seed /state ! -type l | sort | xargs stat -c '%n %a %u:%g'; readlink /seed/link; md5sum /seed/large /state/rows`;
  await docker(directory, 'compose', 'up', '--detach');
  const write = 'echo rows >/state/rows; chown 70:71 /state/rows; head -c 3000000 /dev/urandom >/seed/large; rm /seed/file';
  const expected = await docker(directory, 'compose', 'exec', '-T', 'db', 'sh', '-ec', `${write}; ${listing}`);

  const { stderr } = await deploy(directory);
  assert.match(stderr, /compose.yaml:1: .*kept exists in this machine's Docker as moved_kept, but its claim would start empty/);
  assert.match(stderr, /\.\/state has files/);
  const flags = ['--mount=kept=copy', '--mount=./state=copy'];
  assert.match((await deploy(directory, ...flags)).stderr, /stop its containers first: docker stop moved-db-1$/m);

  // Without a node for its pod, the copy fails after it has created the claims. They must not count as the data.
  await docker(directory, 'compose', 'stop');
  await cluster.kubectl(['cordon', '--selector=flotilla.local/compose']);
  assert.match((await deploy(directory, ...flags, '--timeout=3s')).stderr, /the pod that copies the data/);
  await cluster.kubectl(['uncordon', '--selector=flotilla.local/compose']);
  assert.match((await deploy(directory)).stderr, /its claim would start empty/);

  // A killed copy leaves its container and its pod.
  await cluster.kubectl(['run', 'flotilla-copy', '-n', 'moved', '--image=flotilla/pause']);
  await docker(directory, 'create', '--label=flotilla.local/copy-for=moved/moved', plainImage, 'true');
  assert.match(await released(directory, ...flags), /has the data of .*state: 1 file with 5 bytes/);
  assert.equal(await docker(directory, 'ps', '--all', '--quiet', '--filter=label=flotilla.local/copy-for'), '');
  assert.equal(await inPod('moved', 'db', listing), expected);
  assert.match(await released(directory), /^Nothing to change/);
});

test('a slow release keeps the flags of one that has overtaken it', async () => {
  const file = `services: { app: { image: ${plainImage}, volumes: ["cache:/cache"] } }\nvolumes: { cache: {} }`;
  const directory = writeFiles(join(root, 'overtaken'), { 'compose.yaml': file });
  await released(directory);

  // An abandoned lock holds the slow one up after it has read the remembered flags.
  const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'flotilla-deploy' } };
  const leaseFile = join(writeFiles(root, { 'lease.json': JSON.stringify(lease) }), 'lease.json');
  await cluster.kubectl(['create', '-n', 'overtaken', '-f', leaseFile]);
  const slow = spawn(flotilla, ['deploy', '--state-dir', cluster.stateDir, '-f', 'compose.yaml'], {
    cwd: directory,
    env: { ...process.env, ...engine.env },
  });
  const ended = once(slow, 'close');
  let printed = '';
  for (const stream of [slow.stdout, slow.stderr]) stream.on('data', (chunk) => (printed += chunk));
  await until(() => printed.includes('Waiting up to'));

  slow.kill('SIGSTOP');
  try {
    await cluster.kubectl(['delete', '-n', 'overtaken', '-f', leaseFile]);
    await released(directory, '--mount=cache=none');
  } finally {
    slow.kill('SIGCONT');
  }
  await ended;
  assert.match(printed, /^Nothing to change/m);
});

test("a published port that is closed only gets a warning, but a site's fails the release", async () => {
  const file = (port: number) => `services:
  git: { image: ${plainImage}, init: true, command: httpd -f -p ${port} -h /seed, ports: ["3000:3000", "2223:2223"] }
  ssh: { image: ${plainImage}, ports: ["2224:2224"] }`;
  const directory = writeFiles(join(root, 'later'), { 'compose.yaml': file(3_000) });
  const { code, stdout, stderr } = await deploy(
    directory,
    '--site=git:3000=later.localhost',
    '--publish=git:2223',
    '--publish=ssh:2224',
  );
  assert.equal(code, 0, stdout + stderr);
  for (const port of [2_223, 2_224])
    assert.match(stdout + stderr, new RegExp(`targetPort ${port}, but nothing listens there yet`));

  const broken = await deploy(writeFiles(directory, { 'compose.yaml': file(3_001) }), '--timeout=8s');
  assert.match(broken.stdout + broken.stderr, /Put back: +deployment\/git/);
  assert.equal(await inPod('later', 'ssh', 'wget -qO- http://git:3000/file'), 'one\n');
});

test("a periodic task reaches the project's services, and a backup runs a service's hook", async () => {
  const directory = writeFiles(join(root, 'tasks'), {
    '.env': 'WORD=confidential',
    'compose.yaml': `services:
  db:
    image: ${plainImage}
    init: true
    command: httpd -f -p 7001 -h /seed
    expose: [7001]
    volumes: [data:/data]
    x-flotilla:
      pre_backup: echo $WORD $$FROM_IMAGE >/data/dump
  task:
    image: ${plainImage}
    command: wget -O /data/fetched http://db:7001/file
    depends_on: [db]
    volumes: [data:/data]
    scale: 0
    x-flotilla: { schedule: "@every 5s" }
volumes: { data: {} }`,
  });
  await released(directory);
  await eventually('the task has run', async () => assert.equal(await inPod('tasks', 'db', 'cat /data/fetched'), 'one\n'));
  assert.match(await released(directory), /^Nothing to change/);

  await run(flotilla, ['backup', 'create', '--state-dir', cluster.stateDir, join(root, 'backup')], { timeoutMs });
  assert.equal(await inPod('tasks', 'db', 'cat /data/dump'), 'confidential yes\n');
});

test('projects share a network once a user of both namespaces has joined them', async () => {
  const server = (name: string, more = '') =>
    `${name}: { image: ${plainImage}, init: true, command: httpd -f -p 80 -h /seed, ${more} }`;
  const write = (name: string, services: string, networks = '') =>
    writeFiles(join(root, name), { 'compose.yaml': `services: { ${services} }\nnetworks: { ${networks} }` });
  const [joins, shared] = ['networks: [shared]', 'shared: { external: true, name: hub_default }'];
  const hub = write('hub', server('db'));
  const one = write('one', `${server('web', joins)}, ${server('apart')}`, shared);
  const two = write('two', server('blog', joins), shared);

  const userOf = async (namespaces: string) => {
    const name = namespaces.replaceAll(',', '-');
    const create = ['user', 'create', name, '--role=edit', `--namespace=${namespaces}`, '--state-dir', cluster.stateDir];
    const kubeconfig = join(writeFiles(root, { [`${name}.conf`]: await output(flotilla, create) }), `${name}.conf`);
    return async (cwd: string, ...args: readonly string[]) => {
      const command = ['deploy', '--kubeconfig', kubeconfig, '-f', 'compose.yaml', '--prune', ...args];
      const { code, stdout, stderr } = await run(flotilla, command, { cwd, env: engine.env, timeoutMs });
      return `${code} ${stdout}${stderr}`;
    };
  };
  const fetch = (host: string) => `timeout 2 wget -qO- http://${host}/file 2>/dev/null || echo none`;
  const reaches = (namespace: string, service: string, host: string, expected = 'one\n') =>
    eventually(`${service} to ${host}`, async () => assert.equal(await inPod(namespace, service, fetch(host)), expected));

  await Promise.all([released(hub), released(one, '--join=shared=')]);
  const [ofOne, ofHub, ofBoth] = [await userOf('one'), await userOf('hub'), await userOf('one,hub')];
  assert.match(await ofOne(one, '--join=shared=hub'), /^[12] .*you may not write NetworkPolicies in the namespace hub/s);
  await reaches('one', 'web', 'db.hub', 'none\n');

  assert.match(await ofBoth(one, '--join=shared=hub'), /^0 .*Joined the project hub\/hub/s);
  await reaches('one', 'web', 'db');
  await reaches('hub', 'db', 'one-web-1');
  await reaches('one', 'apart', 'db', 'none\n');
  assert.match(await ofOne(one, '--join=shared=hub'), /^0 .*Nothing to change/s);

  // The third project gets both, on its first release.
  await released(two, '--join=shared=hub');
  await reaches('two', 'blog', 'web');

  assert.match(await ofHub(write('hub', `${server('db')}, ${server('cache', 'container_name: blog')}`)), /^0 /);
  await reaches('one', 'web', 'cache');
  assert.match(await ofOne(one), /^[12] .*the name blog is in the projects/s);

  assert.match(await ofOne(one, '--join=shared='), /^0 .*Left the project hub\/hub/s);
  await reaches('one', 'web', 'db.hub', 'none\n');
  await output(flotilla, ['deploy', '--state-dir', cluster.stateDir, '-n', 'two', '--app', 'two', '--remove']);
  assert.equal(await cluster.kubectl(['get', 'networkpolicies', '-n', 'two', '-o', 'name']), '');
});

test('each option of a site takes effect, and no release or rollback opens a protected version', async (t) => {
  const authority = new TestAuthority();
  const { cert, key } = authority.issue({ commonName: 'mine', hosts: ['shop.example', 'www.shop.example'] });
  const variables = (password: string) => ({ '.env': `TLS_KEY='${key}'\n${password}` });
  const directory = writeFiles(join(root, 'sites'), { ...siteFiles, ...variables(''), 'cert.pem': cert });
  const connect = ['--noproxy', '*', '--connect-to', '::127.0.0.1:', '--cacert', authority.pair.certFile];
  const visit = (url: string, ...args: readonly string[]) => output('curl', ['-sSi', ...connect, ...args, url], { timeoutMs });
  const local = (name: string, path = '') => `http://${name}.localhost:30081/${path}`;

  const refused = await deploy(directory, '--site=staff=staff.localhost', '--allow-unset=PASSWORD');
  assert.match(refused.stderr, /compose.yaml:\d+: services.staff.x-flotilla.passwords.ann: has an empty value/);
  assert.doesNotMatch(await cluster.kubectl(['get', 'namespaces']), /sites/);

  const printed = await released(writeFiles(directory, variables(`PASSWORD='${sitePassword}'`)), '--site=staff=staff.localhost');
  t.diagnostic(printed);
  // Longer than the gateway's own limit.
  const report = visit(local('plain', 'cgi-bin/slow.sh?62'), '--max-time', '100');
  report.catch(() => {}); // It is awaited below, unless another assertion fails first.

  assert.match(await visit(local('staff'), '-u', 'ann:wrong'), /^\S+ 401/);
  for (const user of [`ann:${sitePassword}`, 'bob:sé:same']) assert.match(await visit(local('staff'), '-u', user), /welcome/);
  assert.match(await visit(local('office')), /^\S+ 403/);
  assert.match(await visit(local('members')), /^location: https:\/\/sso.example\/start\?rd=/im);
  assert.match(await visit(local('members', 'cgi-bin/user.sh'), '-b', 'session=ann', '-H', 'Remote-User: root'), /\nann$/);

  const shop = 'https://shop.example:30082';
  assert.match(await visit('https://www.shop.example:30082/a?b'), /^location: https:\/\/shop.example:30082\/a\?b/im);
  assert.match(await visit(`${shop}/`), /^location: \/index.html/im);
  assert.match(await visit(`${shop}/cgi-bin/slow.sh?3`), /^\S+ 504/);

  const visible = await cluster.kubectl(['get', 'deployments,configmaps,ingresses,events', '-n', 'sites', '-o', 'json']);
  const objects = await released(directory, '--dry-run', '-o', 'yaml');
  assert.doesNotMatch(printed + visible + objects, /word: #1|PRIVATE KEY|\$2b\$|\$apr1\$/);
  assert.match(await released(directory), /^Nothing to change/);
  assert.match(await report, /^\S+ 200.*done$/s);

  const seen = new Set<string>();
  let isChanging = true;
  const stranger = (async () => {
    for (; isChanging; await sleep(50)) seen.add((await visit(local('plain', 'cgi-bin/version.sh'))).split('\n').at(-1) ?? '');
  })();
  try {
    await released(directory, '-f', 'guarded.yaml');
    assert.match(await visit(local('plain', 'cgi-bin/version.sh'), '-u', `ann:${sitePassword}`), /version 2$/);
    assert.match((await deploy(directory)).stderr, /its site has a password, and would now be open to everyone/);
    const back = await output(flotilla, ['deploy', '--state-dir', cluster.stateDir, '-n', 'sites', '--rollback']);
    assert.match(back, /ingress\/plain loses the protection of auth-secret/);
  } finally {
    isChanging = false;
    await stranger;
  }
  assert.deepEqual([seen.has('version '), seen.has('version 2')], [true, false]);

  assert.match(await visit(`${shop}/index.html`, '--compressed'), /^content-encoding: /im);
  assert.doesNotMatch(await visit(local('plain', 'app.js'), '--compressed'), /^content-encoding: |^\S+ 401/im);
});
