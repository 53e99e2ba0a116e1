// @test tier=all cluster=large process=compose timeout=60m
// @test reads=packages/docs/try/cluster-in-docker.md,packages/docs/reference/api.md,packages/docs/applications/first-*.md
// @test reads=packages/docs/operate/automation.md

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pushImage } from '@flotilla/images/testing';
import { eventually, fileRequires, releaseRun, requires, systemChanges } from '@flotilla/testing';
import { checkout } from '../harness/checkout.ts';
import { output } from '../harness/command.ts';
import { type ComposeProject, useComposeProject } from '../harness/compose-project.ts';
import { assertDailyCommands } from '../harness/daily-commands.ts';
import { firstApplication, firstManifests, writeFirstApplication, writeFirstManifests } from '../harness/first-application.ts';
import { kubectlBinaries } from '../harness/kubectl.ts';
import { docsBlock } from '../harness/readme.ts';
import { assertNamespaceCopy, assertReleaseFromCi } from '../harness/release-from-ci.ts';
import { composeHosts } from '../harness/requirements.ts';
import { WhyRule } from '../harness/why-rule.ts';

const { after, before, describe, test } = fileRequires(systemChanges, composeHosts);

const nodes = ['node-1', 'node-2', 'node-3'];
const controlPlanes = ['control-plane-1', 'control-plane-2', 'control-plane-3'];
const manual = (text: string): string => docsBlock('packages/docs/try/cluster-in-docker.md', text);

const example = { url: 'http://127.0.0.1:30080/', body: /hello-/ };
const ingress = { url: 'http://myapp.localhost:30081/', body: /My first application/ };
const responds = async ({ url, body }: typeof example): Promise<void> =>
  assert.match(await output('curl', ['-sSk', '--max-time', '20', url]), body);
const eventuallyResponds = (page: typeof example): Promise<void> =>
  eventually(`${page.url} responds`, () => responds(page), 90_000);

describe('docker compose up', () => {
  let project: ComposeProject;
  const kubeconfig = (): string => join(project.directory, 'kubeconfig');
  const compose = (...args: string[]): Promise<string> => project.docker('compose', ...args);
  const kubectl = (...args: string[]): Promise<string> =>
    output(kubectlBinaries().at(-1)!.path, ['--kubeconfig', kubeconfig(), ...args], { timeoutMs: 150_000 });
  const flotilla = (...args: string[]): Promise<string> => compose('exec', '-T', 'control-plane-1', 'flotilla', ...args);
  const write = (file: string, text: string): void => project.write(file, text);
  /** Runs commands in a new directory of the project, as an administrator who has built Flotilla. */
  const inDirectory = (name: string) => (script: string) =>
    project.shell(
      `export KUBECONFIG=$PWD/kubeconfig PATH=$1/scripts:$PATH; mkdir -p ${name}; cd ${name}; exec 2>&1; ${script}`,
      checkout,
    );
  /** The engine is shared, and also has the volumes of other projects. */
  const ownVolumes = async (prefix: string): Promise<string[]> => {
    const { name } = JSON.parse(await compose('config', '--format=json'));
    return (await project.docker('volume', 'ls', '--quiet', `--filter=name=^${name}_${prefix}`)).trim().split('\n');
  };

  before(async () => {
    project = await useComposeProject();
    writeFirstManifests(project.directory);
    await project.shell(firstManifests('docker build'));
    await project.shell(firstManifests('docker compose up'));
    await compose('cp', 'control-plane-1:/pki/admin-external.conf', 'kubeconfig');
  });
  after(() => project?.remove());

  test('the application of the first manifests responds through its Ingress, with and without TLS', async () => {
    assert.match(await project.shell(firstApplication('curl --fail').replace('shop', 'myapp')), ingress.body);
    await eventuallyResponds({ ...ingress, url: 'https://myapp.localhost:30082/' });
  });

  test('the Compose logs contain no JSON records or warnings, and the commands in the startup summary work', async () => {
    assert.equal((await compose('logs', '--no-log-prefix')).match(/^(\{|Warning|Error).*/gm), null);
    // Compose interleaves the lines of several services, so the summary is whole only in its own service's log.
    const logs = await compose('logs', '--no-log-prefix', 'example');
    assert.ok(logs.includes(`The cluster is ready.\nExample    ${example.url}\nDashboard  http://127.0.0.1:8480/login/`), logs);
    const curl = manual('--token');
    const unnamed = logs.replaceAll(/ -p flotillaclone-\w+/g, '');
    for (const line of `${curl}${manual('admin-external.conf')}`.trim().split('\n')) assert.ok(unnamed.includes(line), line);
    assert.equal(JSON.parse(await project.shell(curl)).items.length, 3);
  });

  test("the API page's first commands authenticate", async () => {
    const page = (text: string) => docsBlock('packages/docs/reference/api.md', text);
    const printed = await project.shell(`${page('docker compose')}${page('api /version')}api /api/v1/nodes`);
    assert.match(printed, /"gitVersion".*"NodeList"/s);
  });

  test('the image has the Node.js that runs the tests', async () => {
    assert.equal(await compose('exec', '-T', 'loadbalancer', 'node', '--version'), `${process.version}\n`);
  });

  test("the image's runc has no known escapes", async () => {
    const report = await compose('exec', '-T', 'node-1', 'sh', '-c', 'flotilla doctor || true');
    assert.match(report, /OK: Containers are isolated/);
    assert.doesNotMatch(report, /CVE-/);
  });

  test('Flotilla takes less than 60 MB of the image', async () => {
    const bytes = Number.parseInt(await compose('exec', '-T', 'loadbalancer', 'du', '-sb', '/opt/flotilla'), 10);
    assert.ok(bytes < 60e6, `${bytes} bytes`);
  });

  test('flotilla commands in a control plane container work without credential flags', async () => {
    assert.match(await flotilla('get', 'nodes'), /node-3/);
    assert.match(await flotilla('why', 'deploy/myapp'), /myapp/);
    assert.match(await flotilla('logs', '-l', 'app=hello'), /listening on/);
    const snapshot = 'eval "$(flotilla env)"; ETCDCTL_ENDPOINTS=https://172.31.240.11:2379 flotilla store snapshot save /tmp/s';
    await compose('exec', '-T', 'control-plane-1', 'sh', '-ec', `${snapshot}; test -s /tmp/s`);
  });

  test('exactly one Compose service has a build section', async () => {
    const { services } = JSON.parse(await compose('config', '--format=json')) as { services: Record<string, object> };
    assert.equal(Object.values(services).filter((service) => 'build' in service).length, 1);
  });

  test('nodes and the load balancer have no signing key, admin kubeconfig or key of another host', async () => {
    for (const host of [...nodes, 'loadbalancer']) {
      const files = (await compose('exec', '-T', host, 'ls', '/pki')).trim().split('\n');
      const shared = host === 'loadbalancer' ? '(dashboard|port-forwarder|supervisor-client)' : 'gateway';
      const own = new RegExp(`^((supervisor-)?ca\\.crt$|health-client\\.|${shared}\\.)|-${host}\\.`);
      assert.deepEqual(
        files.filter((file) => !own.test(file)),
        [],
        host,
      );
    }
  });

  test('three nodes are Ready and the example answers from every pod, through any node', async (t) => {
    await kubectl('wait', 'nodes', '--all', '--for=condition=Ready', '--timeout=60s');
    t.diagnostic(await kubectl('get', 'nodes', '-o', 'wide'));
    assert.equal((await kubectl('get', 'nodes', '-o', 'name')).trim().split('\n').length, 3);
    await kubectl('rollout', 'status', 'deployment/hello', '--timeout=60s');
    t.diagnostic(await kubectl('get', 'pods', '-o', 'wide'));
    const names = (await kubectl('get', 'pods', '-l', 'app=hello', '-o', 'jsonpath={.items[*].metadata.name}')).split(' ').sort();
    assert.equal(names.length, 3);
    await eventually('the published port reaches every pod', async () => {
      const answers = await Promise.all(
        Array.from({ length: 12 }, () => output('curl', ['-sS', '--max-time', '5', 'http://127.0.0.1:30080/'])),
      );
      assert.deepEqual(
        names.filter((name) => answers.some((answer) => answer.includes(name))),
        names,
      );
    });
  });

  test('every pod and every Service is reached from every node', async () => {
    const ips = (await kubectl('get', 'pods', '-l', 'app=hello', '-o', 'jsonpath={.items[*].status.podIP}')).split(' ');
    assert.equal(ips.filter((ip) => ip.startsWith('10.244.')).length, 3, ips.join(' '));
    const clusterIp = await kubectl('get', 'service', 'hello', '-o', 'jsonpath={.spec.clusterIP}');
    assert.match(clusterIp, /^10\.96\./);
    const urls = [...ips.map((ip) => `http://${ip}:8080/`), `http://${clusterIp}/`, 'http://172.31.240.22:30080/'];
    const script = `for (const url of process.argv.slice(1))
      fetch(url, { signal: AbortSignal.timeout(5000) }).then((r) => r.text()).then(console.log)`;
    for (const node of nodes) {
      const stdout = await compose('exec', '-T', node, 'node', '-e', script, ...urls);
      assert.equal(stdout.match(/hello-/g)?.length, urls.length, `${node}: ${stdout}`);
    }
  });

  test('a link signs in to the dashboard, which lists all hosts and names the store members', async () => {
    const url = 'http://127.0.0.1:8480';
    const link = (await flotilla('sign-in')).trim();
    assert.ok(link.startsWith(`${url}/login/`), link);
    assert.match(await (await fetch(link)).text(), /<title>Flotilla<\/title>/);
    const response = await fetch(`${url}/sign-in`, { method: 'POST', body: JSON.stringify({ code: link.split('/').at(-1) }) });
    assert.equal(response.status, 200);
    const headers = { authorization: `Bearer ${JSON.parse(await response.text()).token}` };
    const get = async (path: string) => JSON.parse(await (await fetch(`${url}${path}`, { headers })).text());
    const names = (items: readonly { name: string }[]) => items.map(({ name }) => name);
    assert.deepEqual(names((await get('/lab/hosts')).hosts), [...controlPlanes, ...nodes]);
    assert.deepEqual(names(await get('/raft/members')), ['store-1', 'store-2', 'store-3']);
  });

  test('pods find Services by name', async () => {
    const script = "fetch('http://hello.default').then((answer) => answer.text()).then(console.log)";
    assert.match(await kubectl('exec', 'deploy/hello', '--', 'node', '-e', script), /hello-\S+ on node-[123]/);
  });

  test("a pod gets its requested seccomp filter in addition to Docker's", async () => {
    const script = "console.log(/^Seccomp_filters:\\s+(\\d+)/m.exec(require('fs').readFileSync('/proc/self/status', 'utf8'))[1])";
    const overrides = { spec: { securityContext: { seccompProfile: { type: 'RuntimeDefault' } } } };
    const pod = ['run', 'filtered', '--image=flotilla/hello', '--restart=Never', `--overrides=${JSON.stringify(overrides)}`];
    await kubectl(...pod, '--command', '--', 'node', '-e', script);
    await kubectl('wait', 'pod/filtered', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=60s');
    const plain = await kubectl('exec', 'deploy/hello', '--', 'node', '-e', script);
    assert.equal(Number(await kubectl('logs', 'filtered')), Number(plain) + 1);
  });

  test('a LoadBalancer Service is published on its port and its node port', async () => {
    const expose = ['expose', 'deploy/myapp', '--name=public', '--type=LoadBalancer', '--port=8800', '--target-port=8080'];
    const nodePort = await kubectl(...expose, '-o', 'jsonpath={.spec.ports[0].nodePort}');
    for (const port of [8800, nodePort]) await eventuallyResponds({ ...ingress, url: `http://127.0.0.1:${port}/` });
  });

  test('dnsPolicy Default, a hostPort and sysctls work without warnings', async () => {
    const sysctls = ['net.ipv4.tcp_syncookies', 'kernel.shm_rmid_forced'].map((name) => ({ name, value: '1' }));
    const containers = [{ name: 'web', image: 'myapp:1', ports: [{ containerPort: 8080, hostPort: 8099 }] }];
    const spec = { nodeName: 'node-3', dnsPolicy: 'Default', securityContext: { sysctls }, containers };
    await kubectl('run', 'plain', '--image=myapp:1', `--overrides=${JSON.stringify({ spec })}`);
    await kubectl('wait', 'pod/plain', '--for=condition=Ready', '--timeout=60s');
    await eventuallyResponds({ ...ingress, url: 'http://172.31.240.23:8099/' });
    assert.match(await kubectl('exec', 'plain', '--', 'busybox', 'nslookup', '-type=a', 'loadbalancer.'), /172\.31\.240\.10/);
    assert.equal(await kubectl('get', 'events', '--field-selector=involvedObject.name=plain,type=Warning'), '');
    await kubectl('delete', 'pod/plain', '--now', '--wait=false');
  });

  test('flotilla lab slows, partitions and kills processes on other Compose hosts', requires(releaseRun), async () => {
    const health = (): Promise<string> => output('curl', ['-fsS', '--max-time', '1', 'http://172.31.240.23:10256/livez']);
    await flotilla('lab', 'slow', 'control-plane-3');
    await flotilla('lab', 'cut', 'node-3');
    await assert.rejects(health(), /timed out|Timeout/);
    assert.match(await flotilla('lab', 'hosts'), /control-plane-3 +slow.*node-3 +cut/s);
    const why = new WhyRule(async (args) => ({ code: 0, stdout: await flotilla('why', ...args), stderr: '' }));
    await why.names('a host that is cut off', /node-3/);
    await flotilla('lab', 'undo');
    await eventually('node-3 is reconnected', health);
    await flotilla('lab', 'kill', 'proxy-3');
    await eventually('the restart is reported', async () => assert.match(await compose('logs', 'node-3'), /proxy-3 exited/));
  });

  test("a workstation releases the tutorial's Compose file with the exported kubeconfig", requires(releaseRun), async (t) => {
    // The project is a clean copy, and building it would download packages.
    const onWorkstation = (script: string) =>
      project.shell(script.replace('./scripts/build\n', '').replace('./scripts/flotilla', '"$1/scripts/flotilla"'), checkout);
    writeFirstApplication(project.directory);
    t.after(() => onWorkstation('./scripts/flotilla deploy --app shop -n shop --remove --kubeconfig kubeconfig'));

    assert.match(await onWorkstation(firstApplication('admin-external.conf')), /http:\/\/shop\.localhost:30081/);
    assert.equal(await project.shell(firstApplication('curl --fail')), firstApplication('<h1>'));

    await assertDailyCommands(inDirectory('shop'), 'web');
  });

  test('a workstation releases as the CI user, and copies that namespace', requires(releaseRun), async (t) => {
    const sh = inDirectory('ci');
    await compose('up', '-d', '--wait', '--no-deps', 'registry');
    t.after(async () => {
      await compose('rm', '--stop', '--force', 'registry');
      await kubectl('delete', 'namespace', 'site', 'staging', 'second', '--ignore-not-found');
    });
    await eventually('the registry responds', () => output('curl', ['-fsS', 'http://127.0.0.1:5001/v2/']));
    await assertReleaseFromCi(sh, {
      push: (name, image) => pushImage('http://127.0.0.1:5001', name, image),
      registry: 'localhost:5001',
      server: 'https://127.0.0.1:6443',
      url: 'http://site.localhost:30081/',
      urlNote: " (with Compose's default ports)",
    });

    await project.shell(manual('backup create'));
    await assertNamespaceCopy(sh, 'staging', await project.shell(`exec 2>&1; ${manual('--as staging')}`));
    const fromOutside = 'flotilla backup restore ../cluster.backup -n site --as second --kubeconfig ../kubeconfig';
    await assertNamespaceCopy(sh, 'second', await sh(fromOutside));
  });

  test('no request fails after any one host has stopped', requires(releaseRun), async () => {
    for (const host of [...controlPlanes, ...nodes]) {
      await compose('stop', host);
      for (let i = 0; i < 10; i++) await Promise.all([example, ingress].map(responds));
      await compose('up', '-d', '--wait', '--no-deps', host);
      for (const name of ['hello', 'myapp']) await kubectl('rollout', 'status', `deployment/${name}`, '--timeout=120s');
    }
  });

  test('the example and the Ingress survive a killed control plane and node, which come back', requires(releaseRun), async () => {
    const hosts = ['control-plane-1', 'node-1'];
    await compose('kill', ...hosts);
    await Promise.all([example, ingress].map(eventuallyResponds));
    await kubectl('scale', 'deployment', 'myapp', '--replicas=3');
    await compose('up', '-d', '--wait', '--no-deps', ...hosts);
    await kubectl('rollout', 'status', 'deployment/myapp', '--timeout=120s');
  });

  test('adding a node restarts no other host, and a deleted example stays deleted', requires(releaseRun), async () => {
    const ids = (await compose('ps', '--quiet')).trim().split('\n');
    const starts = (): Promise<string> => project.docker('inspect', '--format={{.State.StartedAt}} {{.State.Running}}', ...ids);
    const original = await starts();
    await kubectl('delete', 'deployment/hello', 'service/hello');
    write('.env', manual('COMPOSE_PROFILES'));
    await compose('up', '-d', '--wait');
    await eventually('node-4 is registered', () => kubectl('get', 'node/node-4'));
    await kubectl('wait', 'node/node-4', '--for=condition=Ready', '--timeout=60s');
    assert.equal(await starts(), original);
    assert.equal(await kubectl('get', 'deployment/hello', 'service/hello', '--ignore-not-found'), '');
  });

  test('a second Compose project runs on the same machine without disturbing the first', requires(releaseRun), async (t) => {
    write('second.env', manual('SUBNET_PREFIX'));
    t.after(() => compose('--env-file=second.env', 'down', '--timeout=0'));
    const second = (...args: string[]) => compose('--env-file=second.env', ...args);
    await second('up', '-d', '--wait').catch(async (error: unknown) => assert.fail(`${error}\n${await second('logs')}`));
    await responds({ ...example, url: 'http://127.0.0.1:31080/' });
    // The first project's example was deleted, so only the second has its pods.
    const [, command = ''] = /^flotilla +(.*)/m.exec(await second('logs', '--no-log-prefix', 'example')) ?? [];
    assert.match(await project.shell(command), /hello-/);
    const images = await Promise.all([compose('config', '--images'), second('config', '--images')]);
    assert.equal(new Set(images.join('').trim().split('\n')).size, 2, 'each project has one image tag of its own');
    await responds(ingress);
  });

  test('the cluster keeps its data and kubeconfig after its per-host PKI volumes are deleted', requires(releaseRun), async () => {
    const uid = (): Promise<string> => kubectl('get', 'ingress', 'myapp', '-o', 'jsonpath={.metadata.uid}');
    const original = await uid();
    await compose('down');
    const perHost = await ownVolumes('pki-');
    assert.equal(perHost.length, 10);
    await project.docker('volume', 'rm', ...perHost);
    await compose('up', '-d', '--wait');
    assert.equal(await uid(), original);
    await eventuallyResponds(ingress);
  });

  test('a control plane whose volume is deleted replaces its store member', requires(releaseRun), async () => {
    const uid = (): Promise<string> => kubectl('get', 'ingress', 'myapp', '-o', 'jsonpath={.metadata.uid}');
    const original = await uid();
    await compose('down');
    await project.docker('volume', 'rm', ...(await ownVolumes('control-plane-2')));
    await compose('up', '-d', '--wait');
    assert.equal(await uid(), original);
    await eventually(async () =>
      assert.match(await compose('exec', '-T', 'control-plane-2', 'flotilla', 'rejoin'), /is healthy/),
    );
  });

  test('a backup restores the cluster after docker compose down --volumes', requires(releaseRun), async () => {
    await project.shell(manual('backup create'));
    await compose('down', '--volumes', '--timeout=0');
    await project.shell(manual('restore /backup/'));
    assert.match(await kubectl('get', 'ingress'), /myapp/);
  });

  test('a scheduled backup in a repository restores the cluster too', requires(releaseRun), async () => {
    const override = join(project.directory, 'docker-compose.override.yml');
    write('compose.build.yml', readFileSync(override, 'utf8'));
    write('docker-compose.override.yml', manual('./backups'));
    const files = 'docker-compose.yml:docker-compose.override.yml:compose.build.yml';
    const shell = (script: string) => project.shell(`export RESTIC_PASSWORD=secret COMPOSE_FILE=${files}; exec 2>&1\n${script}`);
    await shell('docker compose up -d --wait');
    await kubectl('create', 'configmap', 'later');
    await shell(manual('backup schedule'));
    const lastBackup = async () =>
      /Last backup: (\S+), complete/.exec(await shell('docker compose exec -T control-plane-2 flotilla status'))?.[1];
    await eventually('a backup is complete', async () => (await lastBackup()) !== undefined, 180_000, 3_000);
    await shell(`docker compose down --volumes --timeout=0; ${manual('restore latest')}`);
    await kubectl('get', 'configmap/later');
  });
});
