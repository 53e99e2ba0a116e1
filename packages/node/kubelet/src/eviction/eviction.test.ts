import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Pod, PodSpec } from '@flotilla/api';
import { consoleNames, substituteAnnotation } from '@flotilla/api';
import { ManualClock, silentLogger } from '@flotilla/base';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { type PressureCondition, readThresholds, type Signal, type Threshold } from '../configuration/eviction-thresholds.ts';
import { readMachine } from '../node/machine.ts';
import type { Termination } from '../pods/pod-worker.ts';
import { pressureRejection } from './admit.ts';
import { claimUsage } from './claim-usage.ts';
import { ConsoleRoom } from './console-room.ts';
import { EvictedImages } from './evicted-images.ts';
import { EvictionManager, type EvictionOptions } from './eviction-manager.ts';
import { contentsOf, readSignals } from './node-signals.ts';
import { measurePodUsage } from './pod-usage.ts';
import { evaluateThresholds, noPressure, type Observations, type PressureState } from './pressure.ts';
import { describeEviction, type PodUsage, rankForEviction } from './rank.ts';
import { exceededStorageLimit, hasStorageLimit } from './storage-limits.ts';

const mebi = 1_024 * 1_024;

function thresholds(settings: Partial<Parameters<typeof readThresholds>[0]>): readonly Threshold[] {
  const none = { evictionHard: {}, evictionSoft: {}, evictionSoftGracePeriod: {}, evictionMinimumReclaim: {} };
  return readThresholds({ ...none, mergeDefaultEvictionSettings: false, ...settings }, { 'nodefs.available': '10%' });
}

function left(amounts: Partial<Record<Signal, number>>): Observations {
  return new Map(
    Object.entries(amounts).map(([signal, percent]) => [signal as Signal, { available: percent * mebi, capacity: 100 * mebi }]),
  );
}

function pod(name: string, spec: Partial<PodSpec> = {}, requests: Record<string, string> = {}): Pod {
  const containers = [{ name: 'main', image: 'x', resources: { requests } }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default', uid: name }, spec: { containers, ...spec } };
}

function use(memory: number): PodUsage {
  const total = { memory: memory * mebi, 'ephemeral-storage': 0, inodes: 0, pids: memory };
  return { total, containers: [{ name: 'main', use: total }] };
}

test('parses and validates eviction thresholds as Kubernetes does', () => {
  const read = thresholds({
    evictionHard: { 'memory.available': '100Mi', 'nodefs.inodesFree': '0%' },
    evictionSoft: { 'memory.available': '5%' },
    evictionSoftGracePeriod: { 'memory.available': '1m30s' },
    evictionMinimumReclaim: { 'memory.available': '1Mi' },
  });
  const minimumReclaim = { value: mebi };
  assert.deepEqual(read, [
    { signal: 'memory.available', least: { value: 100 * mebi }, hard: true, graceMs: 0, minimumReclaim },
    { signal: 'memory.available', least: { fraction: 0.05 }, hard: false, graceMs: 90_000, minimumReclaim },
  ]);
  const merged = thresholds({ evictionHard: { 'memory.available': '1Gi' }, mergeDefaultEvictionSettings: true });
  assert.deepEqual(
    merged.map(({ signal }) => signal),
    ['nodefs.available', 'memory.available'],
  );
  assert.throws(() => thresholds({ evictionHard: { 'cpu.available': '1' } }), /unsupported eviction signal cpu.available/);
  assert.throws(() => thresholds({ evictionHard: { 'memory.available': '0' } }), /must be positive/);
  assert.throws(() => thresholds({ evictionSoft: { 'memory.available': '1Gi' } }), /grace period must be specified/);
});

test('honors soft grace periods, the minimum reclaim and the pressure transition period', () => {
  const all = thresholds({
    evictionHard: { 'memory.available': '10%', 'nodefs.available': '10%' },
    evictionSoft: { 'pid.available': '20%' },
    evictionSoftGracePeriod: { 'pid.available': '1m' },
    evictionMinimumReclaim: { 'memory.available': '5%' },
  });
  let state: PressureState = noPressure;
  const steps: [
    atSeconds: number,
    seen: Partial<Record<Signal, number>>,
    conditions: PressureCondition[],
    act: Signal | undefined,
  ][] = [
    [0, { 'memory.available': 50, 'nodefs.available': 50, 'pid.available': 50 }, [], undefined],
    [10, { 'memory.available': 50, 'nodefs.available': 50, 'pid.available': 15 }, ['PIDPressure'], undefined],
    [60, { 'memory.available': 50, 'nodefs.available': 50, 'pid.available': 15 }, ['PIDPressure'], undefined],
    [70, { 'memory.available': 50, 'nodefs.available': 50, 'pid.available': 15 }, ['PIDPressure'], 'pid.available'],
    [
      80,
      { 'memory.available': 9, 'nodefs.available': 9, 'pid.available': 50 },
      ['PIDPressure', 'MemoryPressure', 'DiskPressure'],
      'memory.available',
    ],
    [
      90,
      { 'memory.available': 12, 'nodefs.available': 12 },
      ['PIDPressure', 'MemoryPressure', 'DiskPressure'],
      'memory.available',
    ],
    [100, { 'memory.available': 16 }, ['PIDPressure', 'MemoryPressure', 'DiskPressure'], undefined],
    [370, { 'memory.available': 16 }, ['MemoryPressure', 'DiskPressure'], undefined],
    [390, { 'memory.available': 16 }, [], undefined],
  ];
  for (const [atSeconds, seen, conditions, act] of steps) {
    const pressure = evaluateThresholds(all, left(seen), state, { nowMs: atSeconds * 1_000, transitionMs: 300_000 });
    state = pressure.state;
    assert.deepEqual([...pressure.conditions].sort(), [...conditions].sort(), `conditions at ${atSeconds} s`);
    assert.equal(pressure.act?.signal, act, `at ${atSeconds} s`);
  }
});

test('ranks pods by usage above requests, then lowest priority, then highest usage', () => {
  const pods = [
    pod('modest', {}, { memory: '100Mi' }),
    pod('important', { priority: 1_000 }),
    pod('small'),
    pod('large'),
    pod('greedy', {}, { memory: '50Mi' }),
  ];
  const sizes = { modest: 90, important: 500, small: 10, large: 300, greedy: 100 };
  const uses = new Map(Object.entries(sizes).map(([name, size]) => [name, use(size)]));
  const order = rankForEviction(pods, 'memory', uses).map(({ metadata }) => metadata.name);
  assert.deepEqual(order, ['large', 'greedy', 'small', 'important', 'modest']);
  assert.equal(rankForEviction([...pods, pod('unknown')], 'memory', uses)[0]?.metadata.name, 'unknown');
  assert.equal(rankForEviction(pods, 'pids', uses).at(-1)?.metadata.name, 'important');
});

test('the eviction message names the resource and the containers that exceed their requests', () => {
  const [threshold] = thresholds({ evictionHard: { 'memory.available': '100Mi' } });
  assert.ok(threshold !== undefined);
  const seen = { available: 60 * mebi, capacity: 1_000 * mebi };
  assert.equal(
    describeEviction(pod('web'), threshold, seen, use(300)).message,
    'The node was low on resource: memory. Threshold quantity: 100Mi, available: 60Mi. ' +
      'Container main was using 300Mi, request is 0, has larger consumption of memory. ',
  );
});

test('under pressure admits only critical pods, and under memory pressure also non-BestEffort or tolerating pods', () => {
  const refused = (subject: Pod, ...conditions: PressureCondition[]) =>
    pressureRejection(subject, new Set(conditions)) !== undefined;
  const bestEffort: Pod = { ...pod('web'), status: { qosClass: 'BestEffort' } };
  const burstable: Pod = { ...pod('web'), status: { qosClass: 'Burstable' } };
  const tolerations = [{ key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' }] as const;
  assert.equal(refused(bestEffort), false);
  assert.equal(refused(bestEffort, 'MemoryPressure'), true);
  assert.equal(refused(burstable, 'MemoryPressure'), false);
  assert.equal(refused({ ...bestEffort, spec: { ...bestEffort.spec, tolerations } }, 'MemoryPressure'), false);
  assert.equal(refused(burstable, 'DiskPressure'), true);
  assert.equal(refused(pod('system', { priority: 2_000_000_000 }), 'DiskPressure', 'MemoryPressure'), false);
  assert.deepEqual(pressureRejection(burstable, new Set(['DiskPressure'] as const)), {
    reason: 'Evicted',
    message: 'The node had condition: [DiskPressure]. ',
  });
});

test('detects pods that exceed an emptyDir, container or pod ephemeral storage limit', () => {
  const limited = (storage: string) => ({ resources: { limits: { 'ephemeral-storage': storage } } });
  const volumes = [
    { name: 'cache', emptyDir: { sizeLimit: '10Mi' } },
    { name: 'shm', emptyDir: { sizeLimit: '1', medium: 'Memory' } },
  ];
  const one = { name: 'one', image: 'x', ...limited('20Mi') };
  const two = { name: 'two', image: 'x', ...limited('5Mi') };
  const excess = (cache: number, first: number, second: number, spec: Partial<PodSpec> = {}) =>
    exceededStorageLimit(pod('web', { volumes, containers: [one, two], ...spec }), {
      volumes: new Map([['cache', cache * mebi]]),
      containers: new Map([
        ['one', first * mebi],
        ['two', second * mebi],
      ]),
    })?.message;
  assert.equal(excess(5, 5, 5), undefined);
  assert.equal(excess(11, 0, 0), 'Usage of EmptyDir volume "cache" exceeds the limit "10Mi". ');
  assert.equal(excess(9, 15, 4), 'Pod ephemeral local storage usage exceeds the total limit of containers 25Mi. ');
  assert.equal(excess(0, 1, 6), 'Container two exceeded its local ephemeral storage limit "5Mi". ');
  assert.equal(excess(9, 15, 4, { containers: [one, { name: 'two', image: 'x' }] }), undefined, 'one of them has no limit');
  assert.equal(hasStorageLimit(pod('web')), false);
  assert.equal(hasStorageLimit(pod('web', { volumes })), true);
});

test('under disk pressure deletes unused images first, then evicts non-critical pods one at a time', async () => {
  const clock = new ManualClock();
  let full = '';
  const done: string[] = [];
  let free = 5;
  let gain = 1;
  let pods = [pod('system', { priority: 2_000_000_000 }), pod('small'), pod('large')];
  const manager = new EvictionManager({
    thresholds: thresholds({ evictionHard: { 'nodefs.available': '10%' }, evictionMinimumReclaim: { 'nodefs.available': '5%' } }),
    transitionMs: 300_000,
    softGraceSeconds: 0,
    clock,
    log: silentLogger,
    readSignals: async () => ({ observations: left({ 'nodefs.available': free }), ownImageDisk: false }),
    pods: () => pods,
    uses: async () => {
      const of = (bytes: number): PodUsage => ({ total: { ...use(0).total, 'ephemeral-storage': bytes }, containers: [] });
      return new Map([
        ['small', of(1)],
        ['large', of(2)],
        ['system', of(3)],
      ]);
    },
    storageExcesses: async (running) =>
      running
        .filter(({ metadata: { name } }) => name === full)
        .map((one) => ({ pod: one, signal: 'emptydirfs.limit' as const, message: 'it wrote too much' })),
    reclaimDisk: async () => {
      free += gain;
      done.push('images');
    },
    async terminate({ metadata: { name = '' } }: Pod, { reason, graceSeconds, deserved = false }: Termination) {
      done.push(`${reason} ${name} ${graceSeconds}${deserved ? ' deserved' : ''}`);
      pods = pods.filter(({ metadata }) => metadata.name !== name);
    },
    recordNodeEvent: (reason, message) => done.push(`${reason}: ${message}`),
    onChange: () => done.push([...manager.conditions].join() || 'well'),
  });
  assert.equal(await manager.synchronize(), true);
  const met = 'EvictionThresholdMet: Attempting to reclaim ephemeral-storage';
  assert.deepEqual(done.splice(0), ['DiskPressure', met, 'images', 'Evicted large 1']);
  assert.equal(await manager.synchronize(), true);
  assert.deepEqual(done.splice(0), [met, 'images', 'Evicted small 1']);
  assert.equal(await manager.synchronize(), false, 'nobody is left who may go');
  gain = 10;
  assert.equal(await manager.synchronize(), false);
  assert.deepEqual(done.splice(0), [met, 'images', met, 'images']);
  clock.advance(300_000);
  assert.equal(await manager.synchronize(), false);
  assert.deepEqual(done.splice(0), ['well']);
  pods = [pod('full')];
  full = 'full';
  assert.equal(await manager.synchronize(), true);
  assert.deepEqual(done.splice(0), ['Evicted full 1 deserved'], 'that is no disruption');
});

for (const [signal, condition, order] of [
  ['memory.available', 'MemoryPressure', ['over', 'important', 'within']],
  ['pid.available', 'PIDPressure', ['within', 'over', 'important']],
] as const) {
  test(`under ${condition} evicts one pod per check in order, even if disk usage is unknown`, async () => {
    const clock = new ManualClock();
    const evicted: string[] = [];
    const short = { terminationGracePeriodSeconds: 5 };
    let pods = [pod('important', { ...short, priority: 10 }), pod('within', short, { memory: '90Mi' }), pod('over', short)];
    const manager = new EvictionManager({
      thresholds: thresholds({ evictionSoft: { [signal]: '10%' }, evictionSoftGracePeriod: { [signal]: '1m' } }),
      transitionMs: 0,
      softGraceSeconds: 60,
      clock,
      log: silentLogger,
      readSignals: async () => ({ observations: left({ [signal]: pods.length === 0 ? 50 : 5 }), ownImageDisk: false }),
      pods: () => pods,
      uses: async () => new Map(Object.entries({ important: use(70), within: use(80), over: use(10) })),
      storageExcesses: () => Promise.reject(new Error('du failed')),
      reclaimDisk: async () => assert.fail('no disk is full'),
      async terminate(victim, { graceSeconds }) {
        evicted.push(`${victim.metadata.name} ${graceSeconds}`);
        pods = pods.filter((one) => one !== victim);
      },
      recordNodeEvent() {},
      onChange() {},
    });
    assert.equal(await manager.synchronize(), false);
    assert.deepEqual([...manager.conditions], [condition]);
    clock.advance(60_000);
    while (await manager.synchronize()) clock.advance(1);
    assert.deepEqual(
      evicted,
      order.map((name) => `${name} 5`),
    );
    assert.deepEqual([...manager.conditions], []);
  });
}

test('the PID eviction signal uses the lower of kernel.pid_max and kernel.threads-max as its capacity', async () => {
  const limits = ['pid_max', 'threads-max'].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, 'utf8')));
  const { observations } = await readSignals({ machine: await readMachine('/'), rootDir: '/', imageDir: undefined });
  const { available = 0, capacity = 0 } = observations.get('pid.available') ?? {};
  assert.equal(capacity, Math.min(...limits));
  assert.ok(available > 0 && available < capacity);
});

test('an ephemeral storage limit of zero is no limit', () => {
  const containers = [{ name: 'main', resources: { limits: { 'ephemeral-storage': '0' } } }];
  assert.equal(
    exceededStorageLimit(pod('web', { containers }), { volumes: new Map(), containers: new Map([['main', 1]]) }),
    undefined,
  );
});

test("eviction ranking counts a pod's overhead toward its requests", () => {
  const pods = [pod('vm', { overhead: { memory: '100Mi' } }, { memory: '10Mi' }), pod('plain')];
  const uses = new Map(Object.entries({ vm: use(90), plain: use(10) }));
  assert.equal(rankForEviction(pods, 'memory', uses)[0]?.metadata.name, 'plain');
});

test('eviction ranks pods by usage of the file system under pressure, and does not put a pod in CrashLoopBackOff first', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-eviction-'));
  t.after(() => rm(dir, { recursive: true }));
  await writeFile(join(dir, 'volume'), Buffer.alloc(mebi, 1));
  const stats = (bytes: number) => ({ memoryBytes: bytes, processes: 1, written: { bytes, files: 1 } });
  const names = ['crashing', 'volume', 'layer'];
  const runtime = {
    containerStats: async () => new Map(Object.entries({ volume: stats(0), layer: stats(9 * mebi) })),
    listContainers: async () =>
      names.map((id) => ({ id, podUid: id, name: 'main', state: id === 'crashing' ? 'CONTAINER_EXITED' : 'CONTAINER_RUNNING' })),
  } as unknown as ContainerRuntime; // The cast is safe, because the test calls no other methods.
  const deps = { runtime, clock: new ManualClock(), foldersOf: ({ metadata }: Pod) => [join(dir, metadata.name ?? '')] };
  const pods = names.map((name) => pod(name));
  for (const [resource, disk, victim] of [
    ['memory', undefined, 'layer'],
    ['ephemeral-storage', undefined, 'layer'],
    ['ephemeral-storage', contentsOf('imagefs.available', { ownImageDisk: true }), 'layer'],
    ['ephemeral-storage', contentsOf('nodefs.available', { ownImageDisk: true }), 'volume'],
    ['ephemeral-storage', contentsOf('nodefs.available', { ownImageDisk: true, isSplit: true }), 'layer'],
  ] as const) {
    const uses = await measurePodUsage(deps, pods, resource, disk);
    assert.equal(rankForEviction(pods, resource, uses)[0]?.metadata.name, victim, `${resource} on ${JSON.stringify(disk)}`);
  }
});

test('page cache does not rank a pod for eviction', async () => {
  const names = ['reader', 'hog'];
  const runtime = {
    containerStats: async () => new Map(Object.entries({ reader: { memoryBytes: 90 * mebi }, hog: { memoryBytes: 50 * mebi } })),
    memoryBytesByPod: async () => new Map(Object.entries({ reader: mebi, hog: 50 * mebi })),
    listContainers: async () => names.map((id) => ({ id, podUid: id, name: 'main' })),
  } as unknown as ContainerRuntime; // The cast is safe, because the test calls no other methods.
  const pods = names.map((name) => pod(name));
  const uses = await measurePodUsage({ runtime, clock: new ManualClock(), foldersOf: () => [] }, pods, 'memory');
  assert.equal(rankForEviction(pods, 'memory', uses)[0]?.metadata.name, 'hog');
});

test('waits up to 15 s until the runtime has measured the writable layers again', async () => {
  for (const [delayMs, expectedBytes] of [
    [9_000, mebi],
    [60_000, 0],
  ] as const) {
    const clock = new ManualClock();
    const nextMs = clock.wallMs() + delayMs;
    const stale = { written: { bytes: 0, files: 0 }, measuredAtMs: clock.wallMs() - 1_000 };
    const fresh = { written: { bytes: mebi, files: 1 }, measuredAtMs: nextMs };
    const runtime = {
      containerStats: async () => new Map([['c', clock.wallMs() < nextMs ? stale : fresh]]),
      listContainers: async () => [{ id: 'c', podUid: 'p', name: 'main' }],
    } as unknown as ContainerRuntime; // The cast is safe, because the test calls no other methods.
    const uses = measurePodUsage({ runtime, clock, foldersOf: () => [] }, [pod('p')], 'ephemeral-storage');
    for (let second = 0; second < 70; second++) {
      await new Promise(setImmediate);
      clock.advance(1_000);
    }
    assert.equal((await uses).get('p')?.total['ephemeral-storage'], expectedBytes);
  }
});

test('writable layers count toward the file system that has them, and containerfs has no thresholds of its own', async () => {
  const source = { machine: await readMachine('/'), rootDir: '/', imageDir: '/dev' };
  const split = await readSignals({ ...source, layerDir: '/' });
  assert.deepEqual(contentsOf('nodefs.available', split), { images: false, layers: true, podFiles: true });
  assert.deepEqual(contentsOf('imagefs.inodesFree', split), { images: true, layers: false, podFiles: false });
  assert.equal(contentsOf('imagefs.available', await readSignals({ ...source, layerDir: '/dev' })).layers, true);
  assert.deepEqual(thresholds({ evictionHard: { 'containerfs.available': '5%' } }), []);
});

test('the pods of an oversized claim are evicted first, and pods that hold little are spared', async () => {
  let pods = [pod('bystander'), pod('hog'), pod('writer', { priority: 10 })];
  const megabytes: Record<string, number> = { bystander: 0.1, hog: 0.1, writer: 0 };
  let free = 5;
  let measurements = 0;
  const evicted: string[] = [];
  const volume = {
    name: 'pv',
    usedBytes: 60 * mebi,
    inodesUsed: 2,
    isOnNodeDisk: true,
    claim: { namespace: 'default', name: 'data', size: '10Mi' },
  };
  const disk = { diskBytes: 100 * mebi, inodes: 1_000 };
  const manager = new EvictionManager({
    thresholds: thresholds({ evictionHard: { 'nodefs.available': '10%' } }),
    transitionMs: 0,
    softGraceSeconds: 60,
    clock: new ManualClock(),
    log: silentLogger,
    readSignals: async () => ({ observations: left({ 'nodefs.available': free }), ownImageDisk: false }),
    pods: () => pods,
    async uses() {
      measurements++;
      const of = (amount: number): PodUsage => ({
        total: { ...use(0).total, 'ephemeral-storage': amount * mebi },
        containers: [],
      });
      return new Map(Object.entries(megabytes).map(([name, amount]) => [name, of(amount)]));
    },
    claims: async (resource) => [claimUsage(volume, ['writer'], resource, disk)!],
    storageExcesses: async () => [],
    async reclaimDisk() {},
    async terminate(victim, { message }) {
      evicted.push(`${victim.metadata.name}: ${message}`);
      pods = pods.filter((one) => one !== victim);
    },
    recordNodeEvent() {},
    onChange() {},
  });
  for (let check = 0; check < 5; check++) await manager.synchronize();
  assert.match(evicted.splice(0).join('\n'), /^writer: .* PersistentVolumeClaim data was using 60Mi, its size is 10Mi. $/);
  assert.equal(measurements, 2, 'an unchanged disk is not measured again');
  megabytes['hog'] = 3;
  free = 2;
  for (let check = 0; check < 5; check++) await manager.synchronize();
  assert.match(evicted.join('\n'), /^hog: .*$/);
  assert.equal(claimUsage(volume, [], 'inodes', disk)?.excess, 0);
  assert.equal(claimUsage({ ...volume, inodesUsed: 900 }, [], 'inodes', disk)?.excess, 800);
});

/** A node with the pods `web` and `db`, and a hard threshold of 10 % for each signal in `free`, which a test may change. */
function nodeWith(free: Partial<Record<Signal, number>>, options: Partial<EvictionOptions> = {}) {
  const clock = new ManualClock();
  const evicted: string[] = [];
  const manager = new EvictionManager({
    thresholds: thresholds({ evictionHard: Object.fromEntries(Object.keys(free).map((signal) => [signal, '10%'])) }),
    transitionMs: 0,
    softGraceSeconds: 0,
    clock,
    log: silentLogger,
    readSignals: async () => ({ observations: left(free), ownImageDisk: true }),
    pods: () => ['web', 'db'].filter((name) => !evicted.includes(name)).map((name) => pod(name)),
    uses: async () => new Map(Object.entries({ web: use(2), db: use(1) })),
    storageExcesses: async () => [],
    async reclaimDisk() {},
    terminate: async ({ metadata }) => void evicted.push(metadata.name ?? ''),
    recordNodeEvent() {},
    onChange() {},
    ...options,
  });
  return { clock, manager, evicted };
}

const fillingClaim = async () => [{ used: 60 * mebi, excess: 0, fillsDisk: true, podUids: ['db'], message: '' }];

for (const [signal, victim, reclaims] of [
  ['nodefs.available', 'db', 1],
  ['nodefs.inodesFree', 'db', 1],
  ['imagefs.available', 'web', 1],
  ['memory.available', 'web', 0],
] as const) {
  test(`a claim that fills the node's disk is ${victim === 'db' ? '' : 'not '}blamed for low ${signal}`, async (t) => {
    const reclaimDisk = t.mock.fn(async () => {});
    const { manager, evicted } = nodeWith({ [signal]: 5 }, { claims: fillingClaim, reclaimDisk });
    await manager.synchronize();
    assert.deepEqual([evicted, reclaimDisk.mock.callCount()], [[victim], reclaims]);
  });
}

for (const [gain, victims] of [
  [10, []],
  [3, ['substitute']],
] as const) {
  test(`a full disk loses unused images ${victims.length > 0 ? 'and then' : 'instead of'} a substitute, and reports no pressure`, async () => {
    const free = { 'nodefs.available': 5 };
    const plain = pod('substitute');
    const substitute = { ...plain, metadata: { ...plain.metadata, annotations: { [substituteAnnotation]: 'original' } } };
    const { manager, evicted } = nodeWith(free, {
      pods: () => [pod('web'), substitute],
      async reclaimDisk() {
        free['nodefs.available'] += gain;
      },
      onChange: () => assert.fail('the node reports a pressure'),
    });
    for (let check = 0; check < 3; check++) await manager.synchronize();
    assert.deepEqual(evicted, victims);
  });
}

const reserve = thresholds({ mergeDefaultEvictionSettings: true });
const onDisk = (sizes: Record<string, number>) => async () =>
  new Map(
    Object.entries(sizes).map(([name, size]) => [
      name,
      { total: { ...use(0).total, 'ephemeral-storage': size * mebi }, containers: [] },
    ]),
  );

for (const [title, options, victims] of [
  ["the host's own files evict no pod", { uses: onDisk({ web: 2, db: 2 }) }, []],
  ['a pod whose files end the shortage is evicted', { uses: onDisk({ web: 6, db: 2 }) }, ['web']],
  ['a claim that fills the disk gets its pod evicted', { claims: fillingClaim }, ['db']],
  [
    'a large claim that has not grown does not',
    { claims: async () => [{ used: 60 * mebi, excess: 50 * mebi, fillsDisk: false, podUids: ['db'], message: '' }] },
    [],
  ],
] as const) {
  test(`at the default reserve, ${title}`, async () => {
    const { manager, evicted } = nodeWith({ 'nodefs.available': 5 }, { thresholds: reserve, ...options });
    await manager.synchronize();
    assert.deepEqual([evicted, [...manager.conditions]], [victims, ['DiskPressure']]);
  });
}

test("at an owner's threshold, pods are evicted whatever fills the disk", async () => {
  const { manager, evicted } = nodeWith({ 'nodefs.available': 5 }, { uses: onDisk({ web: 2, db: 1 }) });
  await manager.synchronize();
  assert.deepEqual(evicted, ['web']);
});

test('a console is admitted to a full disk, and is evicted only for its own files', async () => {
  const plain = pod('db');
  const console = { ...plain, metadata: { ...plain.metadata, labels: { [consoleNames.label]: 'main' } } };
  assert.equal(pressureRejection(console, new Set(['DiskPressure'])), undefined);
  assert.notEqual(pressureRejection(console, new Set(['DiskPressure', 'PIDPressure'])), undefined);
  for (const [size, victims] of [
    [0, []],
    [6, ['db']],
  ] as const) {
    const { manager, evicted } = nodeWith(
      { 'nodefs.available': 5 },
      { pods: () => [console], claims: fillingClaim, uses: onDisk({ db: size }) },
    );
    await manager.synchronize();
    assert.deepEqual(evicted, victims);
  }
});

test('room is held while the disk can spare it, and released only for a console under disk pressure', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-console-'));
  t.after(() => rm(dir, { recursive: true }));
  const room = new ConsoleRoom(dir, silentLogger);
  const isHeld = () => existsSync(join(dir, 'console-room/127'));
  await room.hold(mebi);
  assert.equal(isHeld(), false);

  await room.hold(1_000 * mebi);
  const { manager } = nodeWith({ 'nodefs.available': 5 }, { makeRoomForConsole: () => room.release() });
  const console = { ...pod('db'), metadata: { labels: { [consoleNames.label]: 'main' } } };
  manager.admit(console);
  await manager.synchronize();
  assert.equal(manager.admit(pod('web'))?.reason, 'Evicted');
  assert.equal(isHeld(), true);
  assert.deepEqual([manager.admit(console), isHeld()], [undefined, false]);
});

test('the image of an evicted pod with a claim stays until the pressure ends, also after a restart', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'flotilla-evicted-'));
  t.after(() => rm(dir, { recursive: true }));
  const runtime = { imageStatus: async () => ({ id: 'sha256:1', ref: '', sizeBytes: 1, names: [] }) };
  const images = new EvictedImages(dir, runtime);
  await images.add(pod('web'));
  assert.equal((await images.kept(true)).size, 0);

  await images.add(pod('db', { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] }));
  assert.deepEqual([...(await new EvictedImages(dir, runtime).kept(true))], ['sha256:1']);
  await images.kept(false);
  assert.equal((await new EvictedImages(dir, runtime).kept(true)).size, 0);
});

for (const [lost, victims] of [
  [20, ['web']],
  [1, []],
] as const) {
  test(`a signal that falls ${lost > 1 ? 'fast is' : 'slowly is not'} read again before the next check`, async (t) => {
    const free = { 'memory.available': 50 };
    const { clock, manager, evicted } = nodeWith(free);
    const pass = async (ms: number) => {
      await new Promise(setImmediate);
      clock.advance(ms);
      await new Promise(setImmediate);
    };
    manager.run(t.signal).catch(() => {}); // It ends with the test's signal.
    await pass(0);
    free['memory.available'] -= lost;
    await pass(10_000);
    free['memory.available'] = 5;
    await pass(1_000);
    assert.deepEqual(evicted, victims);
  });
}

test('a disk that no eviction can relieve does not hide another shortage', async () => {
  const free = { 'nodefs.available': 5, 'pid.available': 50 };
  const { manager, evicted } = nodeWith(free, { claims: fillingClaim });
  for (let check = 0; check < 3; check++) await manager.synchronize();
  assert.deepEqual(evicted, ['db']);
  free['pid.available'] = 5;
  await manager.synchronize();
  assert.deepEqual(evicted, ['db', 'web']);
});

test('no pod is evicted if the pressure ends while pods are measured', async () => {
  const free = { 'nodefs.available': 5 };
  const uses = async () => {
    free['nodefs.available'] = 10;
    return new Map();
  };
  assert.equal(await nodeWith(free, { uses }).manager.synchronize(), false);
});

test('no pod is measured if deleting images ends the pressure', async () => {
  const free = { 'nodefs.available': 5 };
  const reclaimDisk = async () => void Object.assign(free, { 'nodefs.available': 50 });
  assert.equal(await nodeWith(free, { reclaimDisk, uses: () => assert.fail('measured') }).manager.synchronize(), false);
});

test('a shortage that found no pod to evict is checked again', async () => {
  const pods: Pod[] = [];
  const { manager } = nodeWith({ 'memory.available': 5 }, { pods: () => pods });
  await manager.synchronize();
  pods.push(pod('web'));
  assert.equal(await manager.synchronize(), true);
});

test('a critical pod is not evicted for its storage limit', async () => {
  const pods = [pod('system', { priority: 2_000_000_000 }), pod('web')];
  const storageExcesses = async () => pods.map((one) => ({ pod: one, signal: 'emptydirfs.limit' as const, message: '' }));
  const { manager, evicted } = nodeWith({}, { storageExcesses });
  await manager.synchronize();
  assert.deepEqual(evicted, ['web']);
});

test('the node is updated when one kind of pressure replaces another', async (t) => {
  const free = { 'nodefs.available': 5, 'pid.available': 5, 'memory.available': 50 };
  const onChange = t.mock.fn();
  const { manager } = nodeWith(free, { onChange });
  await manager.synchronize();
  Object.assign(free, { 'pid.available': 50, 'memory.available': 5 });
  await manager.synchronize();
  assert.equal(onChange.mock.callCount(), 2);
});

test('checks continue while statistics are unavailable, with one warning', async (t) => {
  const [warn, failing] = [t.mock.fn(), t.mock.fn(() => Promise.reject(new Error('no statistics')))];
  const { manager, clock } = nodeWith({}, { readSignals: failing, log: { ...silentLogger, warn } });
  void manager.run(new AbortController().signal);
  for (let check = 0; check < 3; check++) {
    await new Promise(setImmediate);
    clock.advanceToNext();
  }
  assert.deepEqual([failing.mock.callCount(), warn.mock.callCount()], [3, 1]);
});

function actionOn(settings: Parameters<typeof thresholds>[0], free: Partial<Record<Signal, number>>): Signal | undefined {
  return evaluateThresholds(thresholds(settings), left(free), noPressure, { nowMs: 0, transitionMs: 0 }).act?.signal;
}

test('memory is reclaimed before disk space', () => {
  const evictionHard = { 'nodefs.available': '10%', 'memory.available': '10%' };
  assert.equal(actionOn({ evictionHard }, { 'nodefs.available': 1, 'memory.available': 9 }), 'memory.available');
});

test('the minimum reclaim does not start an eviction', () => {
  const settings = { evictionHard: { 'memory.available': '10%' }, evictionMinimumReclaim: { 'memory.available': '5%' } };
  assert.equal(actionOn(settings, { 'memory.available': 10 }), undefined);
});

test('a pod at its request ranks after one above it, but for PIDs only priority comes first', () => {
  const pods = [pod('idle'), pod('important', { priority: 10 })];
  const uses = new Map(Object.entries({ idle: use(0), important: use(1) }));
  assert.equal(rankForEviction(pods, 'memory', uses)[0]?.metadata.name, 'important');
  assert.equal(rankForEviction(pods, 'pids', uses)[0]?.metadata.name, 'idle');
});

test("an eviction's event blames the containers above their requests, and a pod with a request of its own", () => {
  const [threshold] = thresholds({ evictionHard: { 'memory.available': '100Mi' } });
  const resources = { requests: { memory: '10Mi' } };
  const containers = ['exact', 'greedy', 'waiting'].map((name) => ({ name, resources }));
  const usage = {
    ...use(40),
    containers: [
      { name: 'greedy', use: use(30).total },
      { name: 'exact', use: use(10).total },
    ],
  };
  const { message, annotations } = describeEviction(
    pod('web', { containers, resources }),
    threshold!,
    { available: 0, capacity: 1 },
    usage,
  );
  assert.match(message, /Pod web was using 40Mi, request is 10Mi/);
  assert.deepEqual(annotations, {
    starved_resource: 'memory',
    offending_containers: 'greedy',
    offending_containers_usage: '30Mi',
    offending_pod: 'web',
    offending_pod_usage: '40Mi',
  });
});

test('the eviction message has binary units only for bytes', () => {
  const messages = thresholds({ evictionHard: { 'nodefs.available': '2048', 'pid.available': '2048' } }).map(
    (threshold) => describeEviction(pod('web'), threshold, { available: 0, capacity: 1 }, undefined).message,
  );
  assert.match(messages.join(), /quantity: 2Ki,.*quantity: 2048,/);
});

const limitedContainer = { name: 'main', resources: { limits: { 'ephemeral-storage': '100' } } };

for (const [title, spec, inVolume, inContainer] of [
  ['an emptyDir at its limit', { volumes: [{ name: 'v', emptyDir: { sizeLimit: '100' } }] }, 100, 0],
  [
    'an emptyDir without a limit',
    {
      volumes: [
        { name: 'v', emptyDir: {} },
        { name: 'token', projected: {} },
      ],
    },
    100,
    0,
  ],
  ['an emptyDir with a limit of zero', { volumes: [{ name: 'v', emptyDir: { sizeLimit: '0' } }] }, 100, 0],
  ['a container at its limit', { containers: [limitedContainer] }, 0, 100],
] as const) {
  test(`${title} does not evict its pod`, () => {
    const usage = { volumes: new Map([['v', inVolume]]), containers: new Map([['main', inContainer]]) };
    assert.equal(exceededStorageLimit(pod('web', spec), usage), undefined);
  });
}

test('a pod is measured if only one of its containers has a storage limit', () => {
  assert.equal(hasStorageLimit(pod('web', { containers: [{ name: 'sidecar' }, limitedContainer] })), true);
});
