import assert from 'node:assert/strict';
import { test } from 'node:test';
import { composeNames, type Pod } from '@flotilla/api';
import { ManualClock } from '@flotilla/base';
import { MemoryGrowth } from './memory-growth.ts';
import { describeEviction, type PodUsage, rankForEviction } from './rank.ts';

const mebi = 2 ** 20;

function pod(name: string, spec: object = {}, metadata: object = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, uid: name, ...metadata },
    spec: { containers: [{ name: 'main' }], ...spec },
    status: { phase: 'Running', startTime: '1960-01-01T00:00:00Z' },
  };
}

const withClaim = (readOnly: boolean) => ({
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  containers: [{ name: 'main', volumeMounts: [{ name: 'data', mountPath: '/data', readOnly }] }],
});

function usage(mebibytes: number, grownBytes = 0): PodUsage {
  return { total: { memory: mebibytes * mebi, 'ephemeral-storage': 0, inodes: 0, pids: 0 }, containers: [], grownBytes };
}

/** The first pod to go after `seconds`, when each pod's MiB follow a function of the time. */
async function victimAfter(seconds: number, pods: readonly Pod[], sizes: Record<string, (second: number) => number>) {
  const clock = new ManualClock();
  const growth = new MemoryGrowth(clock);
  const read = (second: number) => new Map(Object.entries(sizes).map(([uid, sizeAt]) => [uid, sizeAt(second) * mebi]));
  for (let second = 0; second < seconds; second += 10) {
    await growth.record(pods, async () => read(second));
    clock.advance(10_000);
  }
  const uses = pods.map((one) => {
    const uid = one.metadata.uid ?? '';
    const bytes = read(seconds).get(uid) ?? 0;
    return [uid, usage(bytes / mebi, growth.grownBytes(one, bytes))] as const;
  });
  return rankForEviction(pods, 'memory', new Map(uses))[0]?.metadata.name;
}

const leak = (from: number, perSecond: number) => (second: number) => 5 + Math.max(0, second - from) * perSecond;

for (const [title, seconds, large, small] of [
  ['leaks from its start', 30, (second: number) => (second === 0 ? 0 : 380), leak(0, 8)],
  ['leaks after the other has warmed up', 130, (second: number) => Math.min(380, 10 * second), leak(100, 8)],
  ['leaks for hours, while the other has a peak', 20_000, (second: number) => (second < 19_990 ? 380 : 430), leak(0, 0.015)],
] as const) {
  test(`a small pod that ${title} goes before a large one`, async () => {
    assert.equal(await victimAfter(seconds, [pod('large'), pod('small')], { large, small }), 'small');
  });
}

test('a pod with a claim goes first if it is the one that grew, and otherwise last', async () => {
  const pods = [pod('db', withClaim(false)), pod('web')];
  assert.equal(await victimAfter(130, pods, { db: leak(100, 8), web: () => 300 }), 'db');
  assert.equal(await victimAfter(130, pods, { db: () => 400, web: () => 300 }), 'web');
  assert.equal(await victimAfter(130, [pod('db', withClaim(true)), pod('web')], { db: () => 400, web: () => 300 }), 'db');
});

test('without a reading, all memory of a new pod is growth, and none of an old one', () => {
  const growth = new MemoryGrowth(new ManualClock());
  assert.equal(growth.grownBytes({ ...pod('new'), status: {} }, 100 * mebi), 100 * mebi);
  assert.equal(growth.grownBytes(pod('old'), 100 * mebi), 0);
});

test('requests and priority come before growth', () => {
  const within = pod('within', { containers: [{ name: 'main', resources: { requests: { memory: '1Gi' } } }] });
  const pods = [within, pod('important', { priority: 1 }), pod('steady')];
  const uses = new Map(Object.entries({ within: usage(500, mebi), important: usage(500, mebi), steady: usage(1) }));
  assert.deepEqual(rankForEviction(pods, 'memory', uses), pods.toReversed());
});

test("a Compose service's oom_score_adj comes before its size", () => {
  const annotations = { [composeNames.limitsAnnotation]: '{"oomScoreAdj":-500}' };
  const pods = [pod('cache', {}, { annotations }), pod('web')];
  const uses = new Map(Object.entries({ cache: usage(500), web: usage(50) }));
  assert.deepEqual(rankForEviction(pods, 'memory', uses), pods.toReversed());
});

test('the eviction of a pod that has grown names its service or workload', () => {
  const threshold = {
    signal: 'memory.available',
    least: { value: 1 },
    hard: true,
    graceMs: 0,
    minimumReclaim: undefined,
  } as const;
  const describe = (metadata: object) =>
    describeEviction(pod('p', {}, metadata), threshold, { available: 0, capacity: 1 }, usage(90, 60 * mebi));
  const ownerReferences = [{ kind: 'ReplicaSet', name: 'web-abc', controller: true }];
  assert.match(describe({}).message, /It was 60Mi above its usual memory/);
  assert.equal(describe({ labels: { [composeNames.serviceLabel]: 'worker' } }).annotations.grown_workload, 'Service worker');
  assert.equal(
    describe({ labels: { 'pod-template-hash': 'abc' }, ownerReferences }).annotations.grown_workload,
    'Deployment web',
  );
});
