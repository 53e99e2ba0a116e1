import assert from 'node:assert/strict';
import { appendFileSync, chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { composeNames, gatewaySource, hostOfAddress } from '@flotilla/api';
import { eventually, type fileRequires } from '@flotilla/testing';
import type { ClusterKind, RunningCluster } from './cluster-kinds.ts';
import { output } from './command.ts';
import { proveDenial } from './denial.ts';
import { writeImageArchive } from './image-archive.ts';
import { busyboxLayer } from './public-images.ts';

const image = 'localhost/box:1';

async function buildImage(directory: string): Promise<string> {
  const layer = await busyboxLayer(directory);
  appendFileSync(join(layer, 'etc/passwd'), 'app:x:1000:1000::/:/bin/sh\n');
  mkdirSync(join(layer, 'www'));
  writeFileSync(join(layer, 'www/index.html'), 'served');
  return writeImageArchive(layer, { [image]: { Env: ['PATH=/bin'] } });
}

function pod(name: string, script: string, container: object = {}, spec: object = {}): object {
  const containers = [{ name: 'main', image, command: ['sh', '-c', script], ...container }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: { restartPolicy: 'Never', terminationGracePeriodSeconds: 0, containers, ...spec },
  };
}

const exec = (script: string) => ({ exec: { command: ['sh', '-c', script] } });
const probe = (handler: object) => ({ ...handler, periodSeconds: 2, timeoutSeconds: 20 });
const asUser = { securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 2000 } };

const objects = [
  { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'password' }, stringData: { password: 'secret' } },
  { apiVersion: 'v1', kind: 'Service', metadata: { name: 'user' }, spec: { selector: { app: 'user' }, ports: [{ port: 80 }] } },
  pod(
    'user',
    'exec httpd -f -vv -h /www',
    {
      startupProbe: probe({ httpGet: { port: 80 } }),
      readinessProbe: probe(exec('true')),
      lifecycle: { postStart: exec('id -u >/data/started') },
      volumeMounts: [
        { name: 'data', mountPath: '/data' },
        { name: 'secret', mountPath: '/secret' },
      ],
    },
    {
      ...asUser,
      volumes: [
        { name: 'data', emptyDir: {} },
        { name: 'secret', secret: { secretName: 'password', defaultMode: 0o400 } },
      ],
    },
  ),
  pod('switches', 'exec su app -c "exec sleep 900"', { readinessProbe: probe(exec('true')) }),
  pod(
    'stops',
    'trap exit TERM; sleep 900 & wait',
    { lifecycle: { preStop: exec('wget -q http://user/stopping-as-$(id -u); true') } },
    { ...asUser, terminationGracePeriodSeconds: 30 },
  ),
  { ...pod('compose', 'exec sleep 900'), metadata: { name: 'compose', annotations: { [composeNames.podAnnotation]: '{}' } } },
  pod('clock', 'true', { securityContext: { capabilities: { add: ['SYS_TIME', 'NET_ADMIN'] } } }),
  pod('privileged', 'head -c 1 /dev/zero', { securityContext: { privileged: true } }),
  pod('greedy', 'exec dd if=/dev/zero of=/dev/null bs=100M count=1', { resources: { limits: { memory: '32Mi' } } }),
];

/** The events of a pod that asks for CAP_SYS_TIME, and of a privileged one, where the platform withholds something. */
const withheld: Partial<Record<ClusterKind, { readonly clock: RegExp; readonly privileged: RegExp }>> = {
  rootless: {
    clock: /^capability CAP_SYS_TIME has no effect: .*rootless node/,
    privileged: /privileged only in the user namespace/,
  },
  compose: { clock: /^capability CAP_SYS_TIME is not granted: .*cap_add/, privileged: /lacks .*CAP_SYS_MODULE.*cap_add/ },
};

type Cluster = Omit<RunningCluster, 'logs'>;

/** Registers the tests of the behaviors that depend on how a cluster runs. Their pods are in the default namespace. */
export function describePodBehaviors(
  { after, before, describe, test }: ReturnType<typeof fileRequires>,
  kind: ClusterKind,
  obtainCluster: () => Promise<Cluster>,
): void {
  describe(`a pod on a ${kind} cluster`, () => {
    let cluster: Cluster;
    let directory: string;
    const kubectl = (...args: readonly string[]): Promise<string> =>
      output('nsenter', [...cluster.network, 'kubectl', `--kubeconfig=${cluster.kubeconfig}`, ...args], { timeoutMs: 150_000 });
    const inUser = (script: string): Promise<string> => kubectl('exec', 'user', '--container=main', '--', 'sh', '-ec', script);
    const ready = (name: string) => kubectl('wait', `pod/${name}`, '--for=condition=Ready', '--timeout=120s');
    const exitReason = async (name: string): Promise<string> => {
      const path = '{.status.containerStatuses[0].state.terminated.reason}';
      await kubectl('wait', `pod/${name}`, `--for=jsonpath=${path}`, '--timeout=120s');
      return kubectl('get', `pod/${name}`, '-o', `jsonpath=${path}`);
    };
    const warnings = (name: string): Promise<string> =>
      kubectl('get', 'events', `--field-selector=involvedObject.name=${name},reason=FieldNotApplied`, '-o=jsonpath={..message}');

    before(async () => {
      directory = mkdtempSync(join(tmpdir(), 'flotilla-behaviors-'));
      chmodSync(directory, 0o755);
      cluster = await obtainCluster();
      await cluster.loadImages(await buildImage(directory));
      const manifest = join(directory, 'objects.json');
      writeFileSync(manifest, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
      await eventually('the pods are created', () => kubectl('apply', '-f', manifest));
    });
    after(async () => {
      await cluster?.remove();
      rmSync(directory, { recursive: true });
    });

    test('passes its HTTP and exec probes as a non-root user', async () => assert.match(await ready('user'), /condition met/));

    test('passes its exec probe after it has dropped root', async () => assert.match(await ready('switches'), /condition met/));

    test('runs kubectl exec as its user', async () => {
      assert.equal(await inUser('id -u; id -G'), '1000\n1000 2000\n');
    });

    test('runs its postStart hook as its user', async () => assert.equal(await inUser('cat /data/started'), '1000\n'));

    test('has volumes that belong to its fsGroup', async () => {
      assert.equal(await inUser('stat -Lc %g /data /data/started /secret/password'), '2000\n2000\n2000\n');
      assert.equal(await inUser('cat /secret/password'), 'secret');
    });

    test('exchanges files through kubectl cp', async () => {
      const [sent, received] = [join(directory, 'sent'), join(directory, 'received')];
      writeFileSync(sent, kind);
      await kubectl('cp', sent, 'user:/data/copy');
      await kubectl('cp', 'user:/data/copy', received);
      assert.equal(readFileSync(received, 'utf8'), kind);
    });

    test('shows its processes to kubectl debug --target', async () => {
      await kubectl('debug', 'user', `--image=${image}`, '--target=main', '--profile=general', '-c', 'debug', '--', 'ps');
      await eventually(async () => assert.match(await kubectl('logs', 'user', '-c', 'debug'), /app .*httpd -f/));
    });

    test('reaches a Service by name', () =>
      eventually(async () => assert.equal(await inUser('timeout 5 wget -qO- http://user/'), 'served')));

    test("sees the gateway's private address, as a site under an IP address", async () => {
      await kubectl('create', 'ingress', 'user', `--rule=${hostOfAddress('203.0.113.11')}/*=user:80`);
      const visit = (host: string) =>
        inUser(`wget -qO- --header 'Host: ${host}' 'http://gateway.kube-system/index.html' 2>&1 || true`);
      await eventually(async () => assert.equal(await visit('203.0.113.11'), 'served'));
      assert.match(await visit('203.0.113.12'), /404/);
      const requests = (await kubectl('logs', 'user', '-c', 'main')).match(/.*url:\/index\.html/g) ?? [];
      assert.ok(requests.length > 0 && requests.every((line) => line.includes(gatewaySource.addresses.IPv4)), requests.join());
    });

    test('is reached by the API server, as a webhook must be', async () => {
      assert.equal(await kubectl('get', '--raw', '/api/v1/namespaces/default/pods/user/proxy/'), 'served');
    });

    test('runs its preStop hook as its user', async () => {
      await ready('stops');
      await kubectl('delete', 'pod/stops');
      assert.match(await kubectl('logs', 'user', '-c', 'main'), /url:\/stopping-as-1000/);
    });

    test("resolves a bare name at Docker's DNS address over UDP and TCP, if it is a Compose service", async () => {
      await ready('compose');
      const address = await kubectl('get', 'service/user', '-o=jsonpath={.spec.clusterIP}');
      const inCompose = (script: string) => kubectl('exec', 'compose', '--', 'sh', '-c', script);
      await eventually(async () => assert.ok((await inCompose('nslookup -type=a user. 127.0.0.11')).includes(address)));

      const query = String.raw`\0\26\0\1\1\0\0\1\0\0\0\0\0\0\4user\0\0\1\0\1`;
      const bytes = await inCompose(`printf '${query}' | nc 127.0.0.11 53 | od -An -tu1`);
      assert.equal(bytes.trim().split(/\s+/).slice(-4).join('.'), address);
      assert.match(await inUser('nc 127.0.0.11 53 </dev/null 2>&1 || true'), /refused/);
    });

    test('is isolated by a NetworkPolicy from its first packet', () => proveDenial(kubectl));

    test('gets an event for each capability that the platform withholds, and for no other', async () => {
      assert.equal(await exitReason('clock'), 'Completed');
      await eventually(async () => assert.match(await warnings('clock'), withheld[kind]?.clock ?? /^$/));
      assert.doesNotMatch(await warnings('clock'), /NET_ADMIN/);
    });

    test('runs when privileged, with an event if the platform limits that', async () => {
      assert.equal(await exitReason('privileged'), 'Completed');
      const expected = withheld[kind]?.privileged;
      if (expected !== undefined) await eventually(async () => assert.match(await warnings('privileged'), expected));
    });

    // Without a systemd session, as here, no cgroup is delegated to a non-root user.
    if (kind === 'rootless')
      test('gets an event that its memory limit is not enforced', () =>
        eventually(async () => assert.match(await warnings('greedy'), /limits/)));
    else test('is killed above its memory limit', async () => assert.equal(await exitReason('greedy'), 'OOMKilled'));
  });
}
