// @test tier=release cluster=small process=three-nodes

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kubernetesRelease } from '@flotilla/process';
import { eventually, fileRequires, requires } from '@flotilla/testing';
import { checkout, type TestCluster } from '../harness/cluster.ts';
import { run } from '../harness/command.ts';
import { type KubectlBinary, kubectlBinaries } from '../harness/kubectl.ts';
import { recentKubectl } from '../harness/requirements.ts';
import { sharedCluster, useSharedCluster } from '../harness/shared-cluster.ts';
import { toolsImage } from '../harness/tools-image.ts';
import { whyIsRight } from '../harness/why-rule.ts';

const { after, before, describe, test } = fileRequires(sharedCluster, recentKubectl);

const hello = join(checkout, 'packages/examples/hello.yaml');

for (const binary of kubectlBinaries()) describe(`kubectl ${binary.version}`, requires(...binary.tier), () => verbs(binary));

function verbs({ path }: KubectlBinary): void {
  let cluster: TestCluster;
  before(async () => {
    cluster = await useSharedCluster('three nodes', 'kubectl');
  });
  after(() => cluster?.wipe());

  const kubectl = (...args: string[]) => cluster.kubectl(args, { binary: path });
  const fails = async (...args: string[]) => {
    const { code, stderr } = await run(path, args, { env: { KUBECONFIG: cluster.kubeconfig } });
    assert.notEqual(code, 0, `kubectl ${args.join(' ')} succeeded`);
    return stderr;
  };
  const nodeIp = (n: number) => kubectl('get', 'node', `node-${n}`, '-o', 'jsonpath={.status.addresses[0].address}');
  const podNames = async () =>
    (await kubectl('get', 'pods', '-l', 'app=hello', '-o', 'jsonpath={.items[*].metadata.name}'))
      .split(' ')
      .filter((name) => name !== '');

  /** `kubectl wait --for=jsonpath`, which the oldest versions do not have. */
  const becomes = (object: string, path: string, value: string) =>
    eventually(`${object} ${path} is ${value}`, async () =>
      assert.equal(await kubectl('get', object, '-o', `jsonpath=${path}`), value),
    );

  test('version, cluster-info and api-resources report the server version, URL and resources', async () => {
    assert.equal(/Server Version: .*?(v1\.\d+\.\d+)/.exec(await kubectl('version'))?.[1], kubernetesRelease.tag);
    assert.match(await kubectl('cluster-info'), new RegExp(`Kubernetes control plane.* is running at .*${cluster.apiUrl}`));
    const resources = await kubectl('api-resources');
    for (const line of [
      /^pods +po +v1 +true +Pod$/m,
      /^deployments +deploy +apps\/v1 +true +Deployment$/m,
      /^nodes +no +v1 +false +Node$/m,
    ]) {
      assert.match(resources, line);
    }
    assert.match(await kubectl('api-versions'), /^apps\/v1$/m);
  });

  test('get nodes -o wide prints the standard columns, with every node Ready', async () => {
    const lines = (await kubectl('get', 'nodes', '-o', 'wide')).trim().split('\n');
    assert.match(
      lines[0]!,
      /^NAME +STATUS +ROLES +AGE +VERSION +INTERNAL-IP +EXTERNAL-IP +OS-IMAGE +KERNEL-VERSION +CONTAINER-RUNTIME$/,
    );
    assert.equal(lines.length, 4);
    for (const [i, line] of lines.slice(1).entries())
      assert.match(line, new RegExp(`^node-${i + 1} +Ready +.*${await nodeIp(i + 1)} `));
  });

  test('apply creates the example, and rollout status, get all and describe show it running', async () => {
    assert.match(await kubectl('apply', '-f', hello), /deployment\.apps\/hello created\nservice\/hello created/);
    assert.match(
      await kubectl('rollout', 'status', 'deployment/hello', '--timeout=60s'),
      /deployment "hello" successfully rolled out/,
    );
    assert.match(await kubectl('apply', '-f', hello), /deployment\.apps\/hello unchanged\nservice\/hello unchanged/);
    const all = await kubectl('get', 'all', '-A');
    assert.match(all, /kubectl +deployment\.apps\/hello +3\/3 +3 +3 +/);
    assert.match(all, /kubectl +service\/hello +NodePort +10\.96\.\S+ +<none> +80:30080\/TCP/);
    assert.match(all, /kubectl +replicaset\.apps\/hello-\S+ +3 +3 +3 /);
    assert.equal(all.match(/kubectl +pod\/hello-\S+ +1\/1 +Running/g)?.length, 3);
    assert.match(
      await kubectl('describe', 'deployment', 'hello'),
      /Replicas: +3 desired \| 3 updated \| 3 total \| 3 available \| 0 unavailable[\s\S]*ScalingReplicaSet/,
    );
    const [pod] = await podNames();
    const described = await kubectl('describe', 'pod', pod!);
    for (const part of [/Status: +Running/, /Controlled By: +ReplicaSet\/hello-/, /Events:[\s\S]*Scheduled[\s\S]*Started/])
      assert.match(described, part);
    assert.match(await kubectl('describe', 'service', 'hello'), /Endpoints: +10\.244\.\S+:8080/);
    assert.match(await kubectl('describe', 'node', 'node-1'), /Ready +True[\s\S]*Non-terminated Pods/);
  });

  test('get prints objects as YAML, as JSON and by JSONPath', async () => {
    assert.match(await kubectl('get', 'service', 'hello', '-o', 'yaml'), /^apiVersion: v1\nkind: Service\nmetadata:\n/);
    assert.equal(JSON.parse(await kubectl('get', 'deployment', 'hello', '-o', 'json')).spec.replicas, 3);
    assert.equal(await kubectl('get', 'deployment', 'hello', '-o', 'jsonpath={.status.readyReplicas}'), '3');
  });

  test('get -w prints changes as they happen', async () => {
    const watching = spawn(path, ['get', 'configmaps', '-w', '--watch-only'], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
    });
    let printed = '';
    watching.stdout.on('data', (chunk) => {
      printed += chunk;
    });
    try {
      let i = 0;
      await eventually('the watch prints a new ConfigMap', async () => {
        await kubectl('create', 'configmap', `seen-${++i}`, '--from-literal=a=b');
        assert.match(printed, /NAME +DATA +AGE\nseen-\d+ +1 +/);
      });
    } finally {
      watching.kill();
    }
  });

  test('a ConfigMap can be created, labeled, annotated, patched, edited and deleted', async () => {
    assert.equal(await kubectl('create', 'configmap', 'notes', '--from-literal=a=1'), 'configmap/notes created\n');
    assert.match(await fails('create', 'configmap', 'notes'), /configmaps "notes" already exists/);
    assert.equal(await kubectl('label', 'configmap', 'notes', 'tier=web'), 'configmap/notes labeled\n');
    assert.match(await kubectl('annotate', 'configmap', 'notes', 'why=because'), /^configmap\/notes annotated?\n$/);
    for (const [type, patch] of [
      ['strategic', '{"data":{"b":"2"}}'],
      ['merge', '{"data":{"a":null}}'],
      ['json', '[{"op":"add","path":"/data/c","value":"3"}]'],
    ] as const) {
      assert.match(await kubectl('patch', 'configmap', 'notes', '--type', type, '-p', patch), /configmap\/notes patched/);
    }
    const notes = JSON.parse(await kubectl('get', 'configmap', 'notes', '-o', 'json'));
    assert.deepEqual(
      [notes.data, notes.metadata.labels, notes.metadata.annotations],
      [{ b: '2', c: '3' }, { tier: 'web' }, { why: 'because' }],
    );
    const editor = join(cluster.stateDir, 'editor');
    writeFileSync(editor, '#!/bin/sh\nsed -i "s/c: \\"3\\"/c: edited/" "$1"\n');
    chmodSync(editor, 0o755);
    const edited = await cluster.kubectl(['edit', 'configmap', 'notes'], { binary: path, env: { EDITOR: editor } });
    assert.equal(edited, 'configmap/notes edited\n');
    assert.equal(await kubectl('get', 'configmap', 'notes', '-o', 'jsonpath={.data.c}'), 'edited');
    assert.match(await kubectl('delete', 'configmap', 'notes'), /^configmap "notes" deleted( from kubectl namespace)?\n$/);
    assert.match(await fails('get', 'configmap', 'notes'), /Error from server \(NotFound\): configmaps "notes" not found/);
  });

  test('logs prints the log of a pod, and logs -f follows new lines', async () => {
    const [pod] = await podNames();
    const following = spawn(path, ['logs', '-f', pod!], { env: { ...process.env, KUBECONFIG: cluster.kubeconfig } });
    let followed = '';
    following.stdout.on('data', (chunk) => {
      followed += chunk;
    });
    try {
      await eventually('the existing log is printed', () => assert.notEqual(followed, ''));
      const before = followed.length;
      await eventually('a new request is logged', async () => {
        await kubectl('get', '--raw', `/api/v1/namespaces/kubectl/pods/${pod}:8080/proxy/`);
        assert.ok(followed.length > before);
      });
    } finally {
      following.kill();
    }
    const logs = await kubectl('logs', pod!);
    assert.ok(followed.startsWith(logs.slice(0, 20)));
    assert.match(await kubectl('logs', pod!, '--tail=1', '--timestamps'), /^\d{4}-\d\d-\d\dT\S+Z \S.*\n$/);
  });

  test('scale takes a Deployment up to 6 pods and down to 0', async () => {
    assert.equal(await kubectl('scale', 'deployment', 'hello', '--replicas=6'), 'deployment.apps/hello scaled\n');
    await becomes('deployment/hello', '{.status.readyReplicas}', '6');
    assert.equal((await podNames()).length, 6);
    await kubectl('scale', 'deployment', 'hello', '--replicas=0');
    await eventually('no pod is left', async () => assert.deepEqual(await podNames(), []));
    await whyIsRight(cluster);
    await kubectl('scale', 'deployment', 'hello', '--replicas=3');
    await kubectl('wait', 'deployment/hello', '--for=condition=Available', '--timeout=60s');
    await kubectl('rollout', 'status', 'deployment/hello', '--timeout=60s');
  });

  test('a deleted pod is replaced', async () => {
    const before = await podNames();
    assert.match(
      await kubectl('delete', 'pod', before[0]!),
      new RegExp(`^pod "${before[0]}" deleted( from kubectl namespace)?\n$`),
    );
    await eventually('the deleted pod is replaced', async () => {
      const now = await podNames();
      assert.equal(now.length, 3);
      assert.ok(!now.includes(before[0]!));
    });
    await kubectl('wait', 'pods', '-l', 'app=hello', '--for=condition=Ready', '--timeout=60s');
  });

  test('a new template rolls out, pod by pod', async () => {
    await kubectl('set', 'env', 'deployment/hello', 'GREETING=again');
    assert.match(await kubectl('rollout', 'status', 'deployment/hello', '--timeout=90s'), /successfully rolled out/);
    const sets = (await kubectl('get', 'replicasets', '-l', 'app=hello', '--no-headers')).trim().split('\n');
    assert.deepEqual(sets.map((line) => line.split(/ +/)[1]).sort(), ['0', '3']);
  });

  test('run reports the exit code of a command, and an image that cannot be pulled', async () => {
    await kubectl(
      'run',
      'once',
      `--image=${toolsImage}`,
      '--restart=Never',
      '--command',
      '--',
      'sh',
      '-c',
      'echo from $(hostname -i); exit 3',
    );
    await becomes('pod/once', '{.status.phase}', 'Failed');
    assert.match(await kubectl('logs', 'once'), /^from 10\.244\./);
    assert.equal(
      await kubectl('get', 'pod', 'once', '-o', 'jsonpath={.status.containerStatuses[0].state.terminated.exitCode}'),
      '3',
    );
    await kubectl('run', 'unknown', '--image=nginx');
    await eventually('the pod reports ErrImagePull', async () =>
      assert.match(await kubectl('get', 'pod', 'unknown'), /ErrImagePull|ImagePullBackOff/),
    );
    assert.match(await kubectl('describe', 'pod', 'unknown'), /Failed to pull image "nginx": .*docker\.io/);
    await kubectl('delete', 'pod', 'once', 'unknown');
  });

  test('a crashing container is restarted, and get pod shows its restart count', async () => {
    await kubectl('run', 'dies', `--image=${toolsImage}`, '--command', '--', 'sh', '-c', 'sleep 0.2; exit 1');
    await eventually('the container has restarted', async () => {
      assert.match(await kubectl('get', 'pod', 'dies', '--no-headers'), /dies +\d\/1 +(Error|CrashLoopBackOff|Running) +[1-9]/);
    });
    await kubectl('delete', 'pod', 'dies', '--now');
  });

  test('why finds no problem', () => whyIsRight(cluster));

  test('deleting the Deployment also deletes its ReplicaSets and pods', async () => {
    assert.match(
      await kubectl('delete', '-f', hello),
      /deployment\.apps "hello" deleted( from kubectl namespace)?\nservice "hello" deleted/,
    );
    await eventually('the pods and ReplicaSets are deleted', async () => {
      assert.equal(await kubectl('get', 'pods,replicasets', '-l', 'app=hello', '-o', 'name'), '');
    });
    assert.match(readFileSync(hello, 'utf8'), /kind: Deployment/);
  });
}
