// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Pod } from '@flotilla/api';
import { eventually, fileRequires, isolatedNetwork, privileged, program, systemChanges } from '@flotilla/testing';
import { flotilla, TestCluster } from '../../harness/cluster.ts';
import { output, run } from '../../harness/command.ts';
import { DockerEngine } from '../../harness/docker-engine.ts';
import { busyboxLayer } from '../../harness/public-images.ts';
import { namespaceHosts } from '../../harness/requirements.ts';

const programs = program('busybox', 'docker', 'docker-compose', 'dockerd', 'nft', 'runc');
const { after, before, test } = fileRequires(systemChanges, privileged, isolatedNetwork, namespaceHosts, programs);

const root = mkdtempSync(join(tmpdir(), 'flotilla-mounts-'));
const timeoutMs = 300_000;
let cluster: TestCluster;
let engine: DockerEngine;

const service = (keys: string) =>
  `{ image: localhost/box:1, command: httpd -f -p 8080, stop_grace_period: 0s, expose: [8080], ${keys} }`;

/** A project in a namespace of its name. */
function projectOf(name: string, files: Readonly<Record<string, string | Buffer>>) {
  const cwd = join(root, name);
  const write = (path: string, content: string | Buffer) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), content);
  };
  for (const [path, content] of Object.entries(files)) write(path, content);

  const command = async (...args: readonly string[]) => {
    const access = args.includes('--kubeconfig') ? [] : ['--state-dir', cluster.stateDir];
    const { code, stdout, stderr } = await run(flotilla, ['deploy', ...access, '-n', name, ...args], {
      cwd,
      env: engine.env,
      timeoutMs,
    });
    return `${code === 0 ? 'ok' : 'failed'}\n${stdout}${stderr}`;
  };
  const deploy = (...args: readonly string[]) => command('-f', 'compose.yaml', '--create-namespace', '--timeout=100s', ...args);
  const released = async (...args: readonly string[]) => {
    const printed = await deploy(...args);
    assert.match(printed, /^ok/);
    return printed;
  };
  const pods = async (label: string) => {
    const selector = `flotilla.local/service=${label}`;
    const items: Pod[] = JSON.parse(await cluster.kubectl(['get', 'pods', '-n', name, '-l', selector, '-o', 'json'])).items;
    const running = items.filter(({ metadata, status }) => !metadata.deletionTimestamp && status?.phase === 'Running');
    return running.map(({ metadata, spec }) => ({ name: metadata.name ?? '', node: spec.nodeName }));
  };
  const inPod = (pod: string, script: string) => cluster.kubectl(['exec', '-n', name, pod, '--', 'sh', '-ec', script]);
  const inside = async (label: string, script: string) => inPod((await pods(label))[0]!.name, script);
  return { cwd, write, command, deploy, released, pods, inPod, inside };
}

/** Deletes the namespace, and brings it back from a backup. */
async function backUpAndRestore(namespace: string): Promise<void> {
  const file = join(root, `${namespace}.backup`);
  const backup = (...args: readonly string[]) =>
    output(flotilla, ['backup', ...args, '--state-dir', cluster.stateDir], { timeoutMs });
  await backup('create', file);
  await cluster.deleteNamespace(namespace);
  await cluster.namespacesGone(`metadata.name=${namespace}`);
  await backup('restore', file, `--namespace=${namespace}`);
}

before(async () => {
  engine = new DockerEngine();
  const started = TestCluster.start({
    hosts: 'namespaces',
    nodes: 2,
    controlPlanes: 1,
    bare: true,
    upArgs: ['--disable=metrics'],
  });
  [cluster] = await Promise.all([started, engine.start('test'), busyboxLayer(root)]);
  const script = `tar -C busybox -c . | docker import --change 'ENV PATH=/bin' - localhost/box:1`;
  await output('sh', ['-ec', script], { cwd: root, env: engine.env });
});
after(async () => {
  await Promise.all([cluster?.wipe(), engine?.remove()]);
  rmSync(root, { recursive: true });
});

test('a writable file ties nothing down until it is written, and then survives releases and a restore', async () => {
  const web = service('user: "70", scale: 2, volumes: ["./app.ini:/etc/app.ini"]');
  const project = projectOf('settings', { 'compose.yaml': `services: { web: ${web} }`, 'app.ini': 'one\n' });
  const { write, command, deploy, released, pods, inPod, inside } = project;
  chownSync(join(project.cwd, 'app.ini'), 70, 70);
  await released();
  write('app.ini', 'two\n');
  assert.doesNotMatch(await released(), /Stops before/);
  const [first, second] = await pods('web');
  assert.notEqual(first?.node, second?.node);

  await inPod(first!.name, 'echo own >>/etc/app.ini');
  await eventually(
    'both replicas see the write',
    async () => {
      const seen = await Promise.all((await pods('web')).map(({ name }) => inPod(name, 'cat /etc/app.ini')));
      assert.deepEqual(seen, ['two\nown\n', 'two\nown\n']);
    },
    100_000,
  );
  const before = await pods('web');
  assert.match(await released(), /Stops before it starts again: web, because it has written/);
  assert.deepEqual(await pods('web'), before);

  await backUpAndRestore('settings');
  await eventually('the write is back', async () => assert.equal(await inside('web', 'cat /etc/app.ini'), 'two\nown\n'));
  write('app.ini', 'three\n');
  assert.match(await deploy(), /^failed.*a service has changed that file too/s);
  await released('--mount=./app.ini=send');
  assert.equal(await inside('web', 'cat /etc/app.ini; echo again >/etc/app.ini'), 'three\n');

  const rollBack = (choice: string) => command('--app=settings', '--rollback', `--secrets=${choice}`);
  await eventually('the write is known', async () => assert.match(await deploy('--dry-run'), /because it has written/));
  assert.match(await rollBack('keep'), /^failed.*a service has changed \/etc\/app.ini/s);
  assert.match(await rollBack('restore'), /^ok/);
  assert.equal(await inside('web', 'cat /etc/app.ini'), 'two\nown\n');
});

test('a user with the role edit releases files, secrets and data with their owners, and sends edits', async () => {
  const mounts = 'volumes: ["./conf:/conf:ro", "./data:/data", "./empty:/empty"], secrets: [key]';
  const { cwd, write, command, deploy, released, inside } = projectOf('confined', {
    'compose.yaml': `services: { app: ${service(`user: "70:71", ${mounts}`)} }\nsecrets: { key: { file: ./key } }`,
    'conf/private': 'p',
    'data/rows': 'old',
    'data/theme': 'light',
    key: 'k',
  });
  mkdirSync(join(cwd, 'empty'));
  symlinkSync('/etc/hosts', join(cwd, 'conf/link'));
  for (const [path, mode] of Object.entries({ 'conf/private': 0o600, 'data/rows': 0o600, empty: 0o700, key: 0o440 })) {
    chownSync(join(cwd, path), 70, 71);
    chmodSync(join(cwd, path), mode);
  }

  // Only an administrator may load the image.
  write('plain.yaml', `services: { app: ${service('init: false')} }`);
  assert.match(await command('-f', 'plain.yaml', '--create-namespace'), /^ok/);
  write(
    'kubeconfig',
    await output(flotilla, ['user', 'create', 'dev', '--role=edit', '--namespace=confined', '--state-dir', cluster.stateDir]),
  );
  const asUser = ['--kubeconfig', join(cwd, 'kubeconfig')];
  await released(...asUser, '--mount=./data=copy');
  const listing = await inside('app', `stat -c '%u:%g %a' /conf/private /data/rows /empty /run/secrets/key; readlink /conf/link`);
  assert.equal(listing, '70:71 600\n70:71 600\n70:71 700\n70:71 440\n/etc/hosts\n');

  await inside('app', 'printf new >/data/rows');
  write('data/theme', 'dark');
  assert.match(await released(...asUser), /Not sent: .*\(theme\)/);
  assert.match(await released(...asUser, '--mount=./data=send'), /overwriting .*: theme\n/);
  assert.equal(await inside('app', 'cat /data/rows /data/theme'), 'newdark');
  assert.match(await released(...asUser), /^ok\nNothing to change/);

  write('conf/photo', randomBytes(2 * 2 ** 20));
  assert.match(await deploy(...asUser), /^failed.*nothing was changed, because \.\/conf .* rights to load images/s);
});

test('500 MiB in 50,000 files are uploaded once, go back with a rollback, and return from a backup', async () => {
  const project = projectOf('site', { 'compose.yaml': `services: { web: ${service('volumes: ["./www:/www:ro"]')} }` });
  const { write, command, released, inside } = project;
  for (let index = 0; index < 50_000; index++) write(`www/${index % 100}/${index}`, randomBytes(10_500));
  write('www/index.html', 'one');
  const megabytesOf = (printed: string) => Number(/Uploaded first: (\d+) MiB/.exec(printed)?.[1] ?? 0);

  assert.ok(megabytesOf(await released()) >= 500);
  assert.equal(await inside('web', 'cat /www/index.html; find /www -type f | wc -l'), 'one50001\n');
  assert.match(await released(), /^ok\n(.*\n)?Nothing to change/);
  write('www/index.html', 'two');
  assert.ok(megabytesOf(await released()) < 150);
  assert.equal(await inside('web', 'cat /www/index.html'), 'two');

  assert.match(await command('--app=site', '--rollback', '--secrets=keep'), /^ok.*Files that go back: \/www/s);
  assert.equal(await inside('web', 'cat /www/index.html'), 'one');
  await backUpAndRestore('site');
  await eventually('the site is back', async () => assert.equal(await inside('web', 'cat /www/index.html'), 'one'), 100_000);
});
