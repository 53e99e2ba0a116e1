// @test tier=release cluster=small

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, fileRequires, isolatedNetwork, program, requires, rootUser } from '@flotilla/testing';
import { flotilla } from '../harness/cluster.ts';
import { output, run } from '../harness/command.ts';
import { namespaceHosts, recentKubectl } from '../harness/requirements.ts';

const { after, before, describe, test } = fileRequires(isolatedNetwork, namespaceHosts, recentKubectl, program('bash'));

const logs = (word: string) => `echo ${word} >>/data/log`;
/** A workload whose containers record their start and termination in a volume. */
function database(runAsUser: number) {
  const container = (name: string, script: string) => ({
    name,
    image: 'flotilla/hello',
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    command: ['sh', '-c', script],
  });
  const untilTerm = (onTerm: string, onStart: string) => `trap "${onTerm}; exit" TERM; ${onStart}; sleep 9999 & wait`;
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const pod = {
    terminationGracePeriodSeconds: 60,
    securityContext: { runAsUser },
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    initContainers: [
      container('init', logs('init')),
      { ...container('sidecar', untilTerm(logs('sidecar'), ':')), restartPolicy: 'Always' },
    ],
    containers: [
      {
        ...container('db', untilTerm(`${logs('term')}; sleep 5; ${logs('flushed')}`, logs('start'))),
        lifecycle: { preStop: { exec: { command: ['sh', '-c', logs('preStop')] } } },
      },
    ],
  };
  const items = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec: pod },
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

describe('a cluster under an unusual path, umask 077, an HTTPS proxy and an inherited descriptor', () => {
  const proxied: string[] = [];
  const proxy = createServer().on('connect', (request, socket) => {
    proxied.push(request.url ?? '');
    socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
  });
  const started = new Set<string>();
  let top: string;
  let state: string;
  let volume: string;
  const cli = (directory: string, ...args: string[]) => {
    const env = { HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    const shell = ['-c', 'umask 077; exec "$@" 200>"$0"', join(top, 'inherited')];
    return run('bash', [...shell, flotilla, ...args, '--state-dir', directory], { env, timeoutMs: 200_000 });
  };
  const small = ['--bare', '--no-dashboard', '--control-planes=1', '--nodes=1', '--hosts=namespaces'];
  const up = async (directory: string, ...flags: string[]) => {
    started.add(directory);
    const { code, stdout, stderr } = await cli(directory, 'up', ...small, ...flags);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  };
  /** Runs a shell command as users do, after `eval "$(flotilla env)"`. */
  const withEnv = (directory: string, command: string, stdin = '') =>
    output('sh', ['-c', `eval "$("$0" env --state-dir "$1")" && ${command}`, flotilla, directory], { stdin });
  const logIn = (directory: string) =>
    readFileSync(join(directory, 'data/kubelet-1/volumes', volume, 'log'), 'utf8')
      .trim()
      .replaceAll('\n', ' ');
  const oneRun = 'init start preStop term flushed sidecar';
  const runs = (directory: string, expected: string) =>
    eventually('the pod runs', () => assert.equal(logIn(directory), expected), 90_000);

  before(async () => {
    top = mkdtempSync(join(tmpdir(), 'flotilla-e2e-'));
    state = join(top, "Zoë's Projects, 日本", 'state');
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
  });
  after(async () => {
    for (const directory of started) await cli(directory, 'down', '--wipe', '--force');
    proxy.close();
    rmSync(top, { recursive: true, force: true });
  });

  test('up completes the setup after an earlier up timed out', async () => {
    started.add(state);
    assert.match((await cli(state, 'up', ...small, '--timeout=1')).stderr, /timed out/);
    assert.match(await up(state), /finishing its setup/);
    await withEnv(state, 'kubectl -n kube-system get service/kube-dns storageclass/standard ingressclass/flotilla');
    assert.match(await up(state), /^The cluster is already up\.\n/);
  });

  test('pods run, and no process inherits the descriptor', async () => {
    await withEnv(
      state,
      'kubectl apply -f - && kubectl wait --for=condition=Ready pod/db --timeout=55s',
      database(rootUser() === undefined ? 1_000 : 0),
    );
    volume = await withEnv(state, 'kubectl get pvc data -o jsonpath={.spec.volumeName}');
    await runs(state, 'init start');
    await withEnv(
      state,
      'kubectl exec db -c db -- cat /etc/resolv.conf /etc/hosts /var/run/secrets/kubernetes.io/serviceaccount/ca.crt',
    );
    const { stdout } = await run('sh', ['-c', 'ls -l /proc/[0-9]*/fd/']);
    assert.match(stdout, /kubelet-1\.log/);
    assert.ok(!stdout.includes(join(top, 'inherited')));
  });

  test("pods' images are pulled through the proxy", async () => {
    await withEnv(state, 'kubectl run pulled --image=registry.invalid/app:1');
    await eventually('the proxy gets the request', () => assert.ok(proxied.includes('registry.invalid:443')));
    await withEnv(state, 'kubectl delete pod pulled');
  });

  test('etcdctl reaches the addresses that members advertise', requires(program('etcdctl')), async () => {
    for (const command of ['endpoint health', 'endpoint status', 'endpoint hashkv', 'defrag'])
      assert.match(await withEnv(state, `etcdctl ${command} --cluster 2>&1`), /https:\/\/127\.11\.1\.1:2379/);
  });

  test('the log of a running daemon is rotated', async () => {
    const log = join(state, 'logs', 'kubelet-1.log');
    appendFileSync(log, '{"msg":"filler"}\n'.repeat(1_000_000));
    await eventually('the log is small again', () => assert.ok(statSync(log).size < 1_000_000));
    assert.ok(statSync(`${log}.1`).size >= 17_000_000);
  });

  test('down runs preStop, waits for the container, stops sidecars last and shows progress', async () => {
    const { code, stderr } = await cli(state, 'down');
    assert.equal(code, 0);
    assert.match(stderr, /Terminating default\/db \(grace period up to 60 s\)/);
    assert.equal(logIn(state), oneRun);
  });

  test('a moved state directory starts with its volumes, and init containers run again', async () => {
    renameSync(state, join(top, 'moved'));
    state = join(top, 'moved');
    await up(state);
    await runs(state, `${oneRun} init start`);
  });

  test('flotilla restore terminates running pods gracefully', requires(program('etcdctl')), async () => {
    await withEnv(state, 'etcdctl snapshot save "$FLOTILLA_STATE_DIR/snapshot" && "$0" restore "$FLOTILLA_STATE_DIR/snapshot"');
    assert.equal(logIn(state), `${oneRun} ${oneRun}`);
  });

  test(
    'a copied state directory started with --name runs beside the original, with its own ports, context and volumes',
    requires(rootUser),
    async () => {
      await cli(state, 'down');
      const copy = join(top, 'copy');
      const history = logIn(state);
      await output('cp', ['-a', state, copy]);
      await up(state);
      const printed = await up(copy, '--name=second', '--component-arg=proxy:--proxy-mode=userspace');
      assert.doesNotMatch(printed, /:6443/);
      for (const directory of [state, copy]) await runs(directory, `${history} init start`);
      const env = { KUBECONFIG: `${state}/kubeconfig:${copy}/kubeconfig` };
      await output('kubectl', ['--context=flotilla-second', 'create', 'configmap', 'only-here'], { env });
      assert.doesNotMatch(await output('kubectl', ['--context=flotilla', 'get', 'configmaps'], { env }), /only-here/);
      assert.match(await withEnv(copy, '"$0" get configmaps'), /only-here/);

      const warning = /Warning: Services use the userspace proxy.*\n {2}Cause: --proxy-mode=userspace is set.*\n {2}Fix: +remove/;
      for (const text of [printed, (await cli(copy, 'status')).stderr, (await cli(copy, 'doctor')).stdout])
        assert.match(text, warning);
      assert.doesNotMatch(printed, /NetworkPolicies are not enforced/);

      assert.equal((await cli(copy, 'down', '--force')).code, 0);
      assert.doesNotMatch(logIn(copy).slice(history.length), /preStop|flushed/);
      assert.equal(logIn(state), `${history} init start`);
    },
  );
});
