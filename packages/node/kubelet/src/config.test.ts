import assert from 'node:assert/strict';
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ConfigError } from '@flotilla/process';
import { readConfig } from './config.ts';
import { absoluteAmount } from './configuration/eviction-thresholds.ts';
import type { KubeletFlags } from './configuration/kubelet-flags.ts';
import { parseTaint } from './configuration/parse-taint.ts';

const flags: KubeletFlags = {
  kubeconfig: '/k',
  hostnameOverride: 'Node-1',
  nodeIp: '127.10.1.1',
  port: 10_250,
  tlsCertFile: '/crt',
  tlsPrivateKeyFile: '/key',
  rootDir: '/var/lib/kubelet',
  containerRuntimeEndpoint: 'process://',
  cgroupRoot: '/',
  podInfraContainerImage: 'pause',
  nodeLabels: ['disk=ssd', 'empty='],
  registerWithTaints: ['dedicated=gpu:NoSchedule'],
  maxPods: 110,
  nodeStatusUpdateFrequency: 10_000,
  podNetwork: 'loopback',
  clusterDns: [],
  clusterDomain: 'cluster.local',
  resolvConf: '/etc/resolv.conf',
  evictionHard: ['memory.available<100Mi'],
};

test('converts flags to a kubelet configuration', () => {
  const config = readConfig(flags);
  assert.equal(config.nodeName, 'node-1');
  assert.equal(config.address, '127.10.1.1');
  assert.deepEqual(config.nodeLabels, { disk: 'ssd', empty: '' });
  assert.deepEqual(config.taints, [{ key: 'dedicated', value: 'gpu', effect: 'NoSchedule' }]);
  assert.equal(readConfig({ ...flags, podNetwork: 'host-routes' }).hostRoutes, true);
  const { containerRuntimeEndpoint: _, ...withoutRuntime } = flags;
  assert.deepEqual([readConfig(withoutRuntime).runtime, readConfig(withoutRuntime).isDefaultRuntime], ['auto', true]);
  const { runtime, criSocket } = readConfig({ ...flags, containerRuntimeEndpoint: 'unix:///run/crio/crio.sock' });
  assert.deepEqual([runtime, criSocket], ['cri', '/run/crio/crio.sock']);
});

test('setting one eviction threshold keeps the others, unless they are turned off', () => {
  const signalsWith = (evictionHard: readonly string[], members = {}) =>
    readConfig({ ...flags, evictionHard }, { members }).thresholds.map(({ signal }) => signal);
  assert.ok(signalsWith(['memory.available<300Mi']).includes('nodefs.available'));
  assert.ok(!signalsWith(['nodefs.available<0%']).includes('nodefs.available'));
  assert.ok(!signalsWith(['memory.available<300Mi'], { mergeDefaultEvictionSettings: false }).includes('nodefs.available'));
});

test("a disk's default threshold is a small reserve, and one that the owner sets is taken as it is", () => {
  const leastOf = (members: Record<string, unknown>, signal: string, capacity: number) => {
    const { thresholds } = readConfig(flags, { members, isGiven: (flag) => flag !== 'evictionHard' });
    return thresholds.filter((one) => one.signal === signal).map(({ least }) => absoluteAmount(least, capacity));
  };
  const own = { evictionHard: { 'nodefs.available': '256Mi', 'nodefs.inodesFree': '5%' } };
  assert.deepEqual(leastOf({}, 'nodefs.available', 2 ** 40), [2 ** 28]);
  assert.deepEqual(leastOf({ mergeDefaultEvictionSettings: false }, 'imagefs.inodesFree', 1e7), [10_000]);
  assert.deepEqual(leastOf({}, 'nodefs.available', 1e9), [1e8]);
  assert.deepEqual(leastOf(own, 'imagefs.available', 2 ** 40), [2 ** 28]);
  assert.deepEqual(leastOf(own, 'nodefs.available', 1e9), [2 ** 28]);
  assert.deepEqual(leastOf(own, 'nodefs.inodesFree', 1e7), [500_000]);
});

test('resolves symlinks in --root-dir, even if the directory does not exist yet', (t) => {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), 'flotilla-config-')));
  t.after(() => rmSync(dir, { recursive: true }));
  symlinkSync(dir, join(dir, 'link'));
  const { rootDir, imageDir } = readConfig({ ...flags, rootDir: join(dir, 'link', 'not', 'there') });
  assert.deepEqual([rootDir, imageDir], [join(dir, 'not', 'there'), join(dir, 'not', 'there', 'images')]);
});

test('rejects an invalid flag with an error that names it', () => {
  const { kubeconfig: _kubeconfig, ...withoutKubeconfig } = flags;
  for (const [bad, message] of [
    [withoutKubeconfig, '--kubeconfig is required'],
    [{ ...flags, nodeIp: 'here' }, '--node-ip: "here" is not an IP address'],
    [{ ...flags, cloudProvider: 'aws' }, '--cloud-provider: "aws" is not supported, want external or nothing'],
    [
      { ...flags, containerRuntimeEndpoint: 'docker://' },
      '--container-runtime-endpoint: "docker://" is not supported, want process://, builtin://, unix:///run/containerd/containerd.sock or auto',
    ],
    [{ ...flags, podNetwork: 'cni' }, '--pod-network: want loopback or host-routes, not "cni"'],
    [{ ...flags, nodeLabels: ['x'] }, '--node-labels: invalid label "x", want key=value'],
    [
      { ...flags, registerWithTaints: ['a=b:Never'] },
      '--register-with-taints: invalid taint "a=b:Never", want key=value:NoSchedule|PreferNoSchedule|NoExecute',
    ],
  ] as const) {
    assert.throws(() => readConfig(bad), new ConfigError(message));
  }
});

test('parses taints with a missing or empty value', () => {
  assert.deepEqual(parseTaint('key:NoExecute'), { key: 'key', effect: 'NoExecute' });
  assert.deepEqual(parseTaint('key=:PreferNoSchedule'), { key: 'key', effect: 'PreferNoSchedule' });
});

test("--routed-loopback-cidr needs the built-in runtime, and leaves a pod's own loopback address alone", () => {
  const read = (routedLoopbackCidr: string, containerRuntimeEndpoint = 'builtin://') =>
    readConfig({ ...flags, containerRuntimeEndpoint, routedLoopbackCidr }).routedLoopback;
  assert.equal(read('127.11.255.0/24'), '127.11.255.0/24');
  assert.throws(() => read('127.11.255.0/24', 'process://'), /requires --container-runtime-endpoint=builtin/);
  for (const cidr of ['127.0.0.0/24', '127.1.0.0/8', '10.0.0.0/24', '127.1.x.0/24']) assert.throws(() => read(cidr), /must be/);
});
