// @test tier=release cluster=large process=compose timeout=60m
// @test reads=packages/docs/try/cluster-in-docker.md

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { release } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { pushImage, startRegistry, type TestRegistry } from '@flotilla/images/testing';
import { eventually, feature, fileRequires, program, requires, systemChanges } from '@flotilla/testing';
import { clientAddresses } from '../harness/cluster-kinds.ts';
import { output } from '../harness/command.ts';
import { type ComposeProject, useComposeProject } from '../harness/compose-project.ts';
import { describePodBehaviors } from '../harness/pod-behaviors.ts';
import { buildPostgresImage, postgresImage } from '../harness/postgres-image.ts';
import { busyboxLayer } from '../harness/public-images.ts';
import { docsBlock } from '../harness/readme.ts';
import { composeHosts } from '../harness/requirements.ts';

const tests = fileRequires(systemChanges, composeHosts, program('docker-registry', 'openssl'));
const { after, before, test } = tests;

const idMappedTmpfs = feature('Linux 6.3', () => release().localeCompare('6.3', 'en', { numeric: true }) >= 0);
const manual = (text: string): string => docsBlock('packages/docs/try/cluster-in-docker.md', text);
const laptop = clientAddresses.compose;
const settings = ['HIGH_AVAILABILITY=', 'COMPONENT_ARGS=', 'REGISTRIES_FILE=', 'SHARED_DIR='].map(manual).join('');

let project: ComposeProject;
let registry: TestRegistry;
const relays: Server[] = [];
const compose = (...args: string[]): Promise<string> => project.docker('compose', ...args);
const kubectl = (...args: string[]): Promise<string> =>
  output('kubectl', ['--kubeconfig=kubeconfig', ...args], { cwd: project.directory, timeoutMs: 150_000 });
const loadImages = (archive: string): Promise<string> =>
  project.shell('docker compose exec -T control-plane-1 flotilla image load - <"$1"', archive);

/** Serves the registry on the laptop: with TLS on port 5443, and without on 5000. */
async function serveRegistry(): Promise<void> {
  registry = await startRegistry();
  const layer = await busyboxLayer(project.directory);
  await pushImage(registry.url, 'library/box:1', { layers: [layer], config: { Env: ['PATH=/bin'] } });
  await project.shell(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout mirror.key \
    -out cluster/mirror-ca.crt -subj /CN=mirror -addext subjectAltName=IP:${laptop} 2>&1`);
  const [key, cert] = ['mirror.key', 'cluster/mirror-ca.crt'].map((file) => readFileSync(join(project.directory, file)));
  const relay = (client: Socket) => pipeline(client, connect(Number(new URL(registry.url).port), '127.0.0.1'), client, () => {});
  relays.push(createTlsServer({ key, cert }, relay).listen(5443), createServer(relay).listen(5000));
  await Promise.all(relays.map((server) => once(server, 'listening')));
}

/** Runs a pod to its end, and returns its log. */
async function runPod(name: string, image: string, script: string, container: object = {}, spec: object = {}): Promise<string> {
  const containers = [{ name, image, command: ['sh', '-ec', script], ...container }];
  await kubectl(
    'run',
    name,
    `--image=${image}`,
    '--restart=Never',
    `--overrides=${JSON.stringify({ spec: { containers, ...spec } })}`,
  );
  await kubectl('wait', `pod/${name}`, '--for=jsonpath={.status.phase}=Succeeded', '--timeout=90s');
  return kubectl('logs', name);
}

before(async () => {
  project = await useComposeProject();
  for (const name of ['cluster', 'src', 'postgres']) mkdirSync(join(project.directory, name));
  await serveRegistry();
  const registries = manual('mirrors:').replaceAll('mirror.example.com', `${laptop}:5443`).replace('registry.lan', laptop);
  project.write('cluster/registries.yaml', registries);
  project.write('.env', settings);
  await compose('up', '-d', '--wait');
  await compose('cp', 'control-plane-1:/pki/admin-external.conf', 'kubeconfig');
});
after(async () => {
  await project?.remove();
  for (const server of relays) server.close();
  await registry?.stop();
});

test('the small cluster has one control plane and one node, and serves the example', async () => {
  assert.deepEqual((await compose('ps', '--services')).trim().split('\n').sort(), ['control-plane-1', 'loadbalancer', 'node-1']);
  assert.match(await output('curl', ['-sS', 'http://127.0.0.1:30080/']), /hello-\S+ on node-1/);
});

test('flotilla status reports nothing missing in the small cluster', async () => {
  const status = await project.shell('docker compose exec -T control-plane-1 flotilla status 2>&1');
  assert.match(status, /kubelet-1/);
  assert.doesNotMatch(status, /not enforced|store-2|node-2|kubelet-2/);
});

test('COMPONENT_ARGS reaches the components', async () => {
  assert.equal(await kubectl('get', 'node/node-1', '-o', 'jsonpath={.status.capacity.pods}'), '50');
});

test('a node pulls through a mirror that has a private CA', async () => {
  assert.equal(await runPod('mirrored', 'box:1', 'echo pulled'), 'pulled\n');
});

test('a node pulls over plain HTTP from a registry that is marked insecure', async () => {
  assert.equal(await runPod('plain', `${laptop}:5000/library/box:1`, 'echo pulled'), 'pulled\n');
});

test('a pod reads and writes the files of SHARED_DIR', async () => {
  project.write('src/input', 'from the laptop');
  const volumes = [{ name: 'src', hostPath: { path: '/shared', type: 'Directory' } }];
  await runPod(
    'shared',
    'box:1',
    'cp /src/input /src/output',
    { volumeMounts: [{ name: 'src', mountPath: '/src' }] },
    { volumes },
  );
  assert.equal(readFileSync(join(project.directory, 'src/output'), 'utf8'), 'from the laptop');
});

test('a pod with hostUsers: false has user IDs of its own', requires(idMappedTmpfs), async () => {
  assert.match(await runPod('mapped', 'box:1', 'cat /proc/self/uid_map', {}, { hostUsers: false }), /^ +0 +[1-9]\d+ +65536\n$/);
});

test('no path of a node leads to its unmasked proc and sysfs', async () => {
  assert.equal(await compose('exec', '-T', 'node-1', 'ls', '-A', '/run/flotilla-unmasked'), '');
});

test("a pod has the engine's limit of open files, but at most a machine's", async () => {
  const ofEngine = Number(await compose('exec', '-T', 'node-1', 'sh', '-c', 'ulimit -Hn'));
  assert.equal(Number(await runPod('files', 'box:1', 'ulimit -Hn')), Math.min(ofEngine, 1_048_576));
});

test('a second up needs no base image, and restarts no host', async () => {
  const starts = await project.hostStarts();
  await project.withoutBaseImage(() => compose('up', '-d', '--wait'));
  assert.deepEqual(await project.hostStarts(), starts);
});

test('up and restore reject the image of an older checkout, unless CHECK_IMAGE is 0', async (t) => {
  const starts = await project.hostStarts();
  project.write('packages/update.ts', '');
  t.after(() => rmSync(join(project.directory, 'packages/update.ts')));
  const advice = /packages\/update.ts is new.*up -d --build/;
  await assert.rejects(compose('up', '-d'), /image-matches-checkout.* didn't complete successfully/);
  assert.match(await project.shell('docker compose logs image-matches-checkout 2>&1'), advice);
  await assert.rejects(compose('run', '--rm', 'restore', '--help'), advice);
  assert.match(await project.shell('CHECK_IMAGE=0 docker compose run --rm restore --help'), /Usage: flotilla backup restore/);
  assert.deepEqual(await project.hostStarts(), starts);
});

describePodBehaviors(tests, 'compose', async () => ({
  network: [`--target=${process.pid}`, '--net'],
  kubeconfig: join(project.directory, 'kubeconfig'),
  loadImages: async (archive) => void (await loadImages(archive)),
  remove: async () => void (await kubectl('delete', 'pods', '--selector=app!=hello', '--now')),
}));

test('nodes run what Docker and skopeo have pushed to the registry', requires(program('skopeo')), async () => {
  project.write('.env', `${settings}COMPOSE_PROFILES=registry\n`);
  await compose('up', '-d', '--wait');
  await project.shell(`docker tag busybox:1.37 localhost:5001/myapp && docker push localhost:5001/myapp
    skopeo copy --src-tls-verify=false --dest-tls-verify=false docker://127.0.0.1:5000/library/box:1 docker://localhost:5001/box:1`);
  assert.equal(await runPod('docker', 'localhost:5001/myapp', 'echo pushed'), 'pushed\n');
  assert.equal(await runPod('skopeo', 'localhost:5001/box:1', 'echo pushed'), 'pushed\n');
  assert.match(await kubectl('-n', 'kube-public', 'get', 'configmap/local-registry-hosting', '-o', 'yaml'), /localhost:5001/);
});

test('the kubeconfig service adds a context, and removes it', async () => {
  const change = (action: string) =>
    project.shell(`mkdir -p .kube; docker compose run --rm -v "$PWD/.kube:/kube" kubeconfig ${action}`);
  const contexts = () => project.shell('kubectl --kubeconfig=.kube/config config get-contexts -o name');
  await change('merge');
  const context = (await contexts()).trim();
  assert.match(context, /^compose-/);
  assert.match(await project.shell('kubectl --kubeconfig=.kube/config --context="$1" get nodes', context), /node-1/);
  await change('remove');
  assert.equal(await contexts(), '');
});

test("the manual's override file publishes a LoadBalancer's port and a UDP node port", async () => {
  project.write('ports.yml', manual('30005/udp'));
  await project.shell('COMPOSE_FILE=docker-compose.yml:docker-compose.override.yml:ports.yml docker compose up -d --wait');
  await kubectl('expose', 'deploy/hello', '--name=public', '--type=LoadBalancer', '--port=80', '--target-port=8080');
  const echo = "const s = dgram.createSocket('udp4', (text, from) => s.send(text, from.port, from.address)).bind(9000)";
  await kubectl('run', 'echo', '--image=flotilla/hello', '--command', '--', 'node', '-e', echo);
  const spec = { type: 'NodePort', ports: [{ port: 9000, protocol: 'UDP', nodePort: 30_005 }] };
  await kubectl('expose', 'pod/echo', '--port=9000', `--overrides=${JSON.stringify({ spec })}`);
  const respond = async () => {
    assert.match(await output('curl', ['-sS', '--max-time', '5', 'http://127.0.0.1:8080/']), /hello-/);
    assert.equal(await project.shell('exec 3<>/dev/udp/127.0.0.1/30005; printf ping >&3; timeout 2 head -c 4 <&3'), 'ping');
  };
  await eventually('both ports respond', respond, 90_000);
});

const database = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      securityContext: { runAsNonRoot: true, fsGroup: 70 }
      containers:
        - name: postgres
          image: ${postgresImage}
          env: [{ name: PGDATA, value: /data/postgres }]
          # fsGroup opens the directory to the group at each mount, so the official image also resets its mode.
          command: [sh, -ec, "[ -d $PGDATA ] || initdb --no-sync; chmod 700 $PGDATA; exec postgres"]
          readinessProbe: { exec: { command: [psql, -c, select] }, periodSeconds: 2, timeoutSeconds: 10 }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }`;

test('PostgreSQL runs as a non-root user with an exec probe, and keeps its rows through down and up', async () => {
  const archive = await buildPostgresImage(join(project.directory, 'postgres'));
  await loadImages(archive);
  project.write('db.yaml', database);
  await kubectl('apply', '-f', 'db.yaml');
  await kubectl('rollout', 'status', 'statefulset/db', '--timeout=120s');
  const psql = (sql: string) => kubectl('exec', 'db-0', '--', 'psql', '-qAt', '-c', sql);
  await psql('create table t as select generate_series(1, 100) as id');
  await compose('down');
  await compose('up', '-d', '--wait');
  await eventually('the rows are back', async () => assert.equal(await psql('select count(*) from t'), '100\n'), 90_000);
});

for (const [setting, message] of [
  ['HIGH_AVAILABILITY=1', /cannot change the number of control planes.*Set HIGH_AVAILABILITY=0/],
  ['COMPONENT_ARGS=kublet:--v=4', /COMPONENT_ARGS: unknown component "kublet"/],
  ['REGISTRIES_FILE=missing.yaml', /missing.yaml does not exist; put it in the directory that CONFIG_DIR names/],
] as const) {
  test(`${setting} is rejected before any host starts with it`, () =>
    assert.rejects(project.shell(`${setting} docker compose run --rm --no-deps certificates`), message));
}
