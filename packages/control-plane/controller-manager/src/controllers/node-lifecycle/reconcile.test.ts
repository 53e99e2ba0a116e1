import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  avoidanceReport,
  isLost,
  kinds,
  lostConditionOf,
  microTimeText,
  nodeLeaseNamespace,
  type Persisted,
} from '@flotilla/api';
import { ManualClock, silentLogger } from '@flotilla/base';
import { byNodeName, nodeNameIndex } from '@flotilla/client';
import { timestamp } from '@flotilla/controller-kit';
import { LeaseRenewals } from '../../shared/lease-renewals.ts';
import { manualCaches } from '../../testing/manual-caches.ts';
import { makeObject, makePod } from '../../testing/objects.ts';
import { EvictionLimiter } from './eviction-limiter.ts';
import { Heartbeats } from './heartbeats.ts';
import { LostNodes } from './lost-nodes.ts';
import { readyStatusOf } from './plan.ts';
import { reconcile } from './reconcile.ts';
import { defaultNodeEviction as eviction } from './settings.ts';

const ready = { type: 'Ready', status: 'True' };
const notReady = { type: 'Ready', status: 'False' };
const lost = { type: 'Lost', status: 'True' };
const lease = (name: string, atMs: number) =>
  makeObject(kinds.leases, name, { spec: { renewTime: microTimeText(atMs) } }, { namespace: nodeLeaseNamespace });

function node(name: string, ...reported: object[]) {
  const conditions = [{ type: 'DiskPressure', status: 'False' }, ...reported].map((one) => ({
    lastHeartbeatTime: timestamp(0),
    ...one,
  }));
  return makeObject(kinds.nodes, name, { spec: {}, status: { conditions } });
}

const witness = (name: string, ...more: object[]) => node(name, ready, avoidanceReport(['a'], []), ...more);
const witnesses = [witness('b'), witness('c')];

/** Node `a` has been silent for some seconds, while its peers have renewed their Leases. */
function setUp(t: TestContext, seconds: number, subject = node('a', ready), peers: readonly Persisted[] = [node('b', ready)]) {
  const api = manualCaches(t);
  const [nodes, pods] = [api.cache(kinds.nodes), api.cache(kinds.pods)];
  pods.addIndex(nodeNameIndex, byNodeName);
  api.put(subject, lease('a', 0), ...peers);

  const clock = new ManualClock();
  const heartbeats = new Heartbeats(clock);
  const renewals = new LeaseRenewals(clock);
  heartbeats.register(subject);
  heartbeats.seeLease(lease('a', 0));
  renewals.see(lease('a', 0));
  for (let second = 1; second <= seconds; second++) {
    clock.advance(1_000);
    for (const { metadata } of peers) renewals.see(lease(metadata.name, second * 1_000));
  }

  const clients = { nodeClient: nodes.resource, podClient: pods.resource, leaseClient: api.client.resource(kinds.leases) };
  const times = { graceMs: 50_000, startupGraceMs: 60_000, periodMs: 5_000 };
  const earlyHandling = { isEnabled: true };
  const lostNodes = new LostNodes({ ...clients, nodes, renewals, eviction, isEnabled: () => earlyHandling.isEnabled });
  const limiter = new EvictionLimiter(() => nodes.list(), eviction, clock, silentLogger);
  const deps = { ...api, ...clients, ...times, nodes, pods, clock, heartbeats, renewals, lostNodes, limiter, log: silentLogger };
  return { ...deps, earlyHandling, node: () => api.stored(subject)!, run: (name = 'a') => reconcile(name, deps, api.signal) };
}

test('a healthy node and a deleted one need no request', async (t) => {
  const { run, put, requests } = setUp(t, 5);
  put(makePod('web'));
  assert.deepEqual([await run(), await run('deleted'), requests()], [{ requeueAfterMs: 15_000 }, {}, []]);
});

for (const [title, subject, isEnabled, requeueAfterMs] of [
  ['a silent node is checked every second while it is Ready', node('a', ready), true, 1_000],
  ['a NotReady node is checked once per monitor period', node('a', notReady), true, 5_000],
  ["with Kubernetes' timing, a Ready node is checked when its grace period ends", node('a', ready), false, 30_000],
] as const) {
  test(title, async (t) => {
    const { run, earlyHandling } = setUp(t, 20, subject);
    earlyHandling.isEnabled = isEnabled;
    assert.deepEqual(await run(), { requeueAfterMs });
  });
}

test('a NotReady node is checked when its grace period ends, if that is before the next period', async (t) => {
  assert.deepEqual(await setUp(t, 48, node('a', notReady)).run(), { requeueAfterMs: 2_000 });
});

for (const [condition, events] of [
  [ready, ['Normal NodeNotReady']],
  [notReady, []],
] as const) {
  test(`a node with Ready=${condition.status} becomes Unknown when its grace period ends`, async (t) => {
    const api = setUp(t, 50, node('a', condition));
    await api.run();
    assert.deepEqual([readyStatusOf(api.node()), api.events], ['Unknown', events]);
  });
}

for (const [what, heartbeat] of [
  ['Lease renewal', lease('a', 49_000)],
  ['status update', node('a', { ...ready, lastHeartbeatTime: timestamp(49_000) })],
] as const) {
  test(`a ${what} that no watch has delivered keeps a node from becoming Unknown or lost`, async (t) => {
    const { run, store, see, writes } = setUp(t, 50, undefined, witnesses);
    const live = store(heartbeat);
    await run();
    see(live);
    await run();
    assert.deepEqual(writes(), []);
  });
}

for (const [peers, readMs, status] of [
  [[], 3_000, 'True'],
  [[], 100, 'Unknown'],
  [[node('b', ready)], 3_000, 'Unknown'],
] as const) {
  test(`a silent node with ${peers.length} peers has Ready=${status} if a read takes ${readMs} ms`, async (t) => {
    const api = setUp(t, 50, undefined, peers);
    const get = api.nodeClient.get.bind(api.nodeClient);
    t.mock.method(api.nodeClient, 'get', (...args: Parameters<typeof get>) => {
      api.clock.advance(readMs);
      return get(...args);
    });
    await api.run();
    assert.equal(readyStatusOf(api.node()), status);
  });
}

test('a node does not become Unknown while the read of its Lease fails', async (t) => {
  const { run, reject, writes } = setUp(t, 50);
  reject('GET leases', 'Conflict');
  await assert.rejects(run(), { reason: 'Conflict' });
  assert.deepEqual(writes(), []);
});

test("only the Ready condition of an Unknown node's ready pods changes", async (t) => {
  const api = setUp(t, 50, node('a', notReady));
  const web = makePod('web', {}, {}, { conditions: [{ type: 'PodScheduled', status: 'True' }, ready] });
  api.put(web, makePod('starting', {}, {}, { conditions: [notReady] }), makePod('elsewhere', { nodeName: 'b' }));
  for (const name of ['deleted-1', 'deleted-2']) api.see(makePod(name));
  await api.run();
  api.see(api.node());
  await api.run();
  assert.deepEqual(
    api.stored(web)!.status?.conditions?.map(({ type, status }) => `${type}=${status}`),
    ['PodScheduled=True', 'Ready=False'],
  );
  assert.deepEqual(api.events, ['Warning NodeNotReady']);
});

test("a healthy node does not use up its zone's turn to evict", async (t) => {
  const api = setUp(t, 1, node('a', notReady));
  await api.run('b');
  await api.run('a');
  assert.deepEqual(
    api.node().spec?.taints?.map(({ effect }) => effect),
    ['NoSchedule', 'NoExecute'],
  );
});

for (const [title, seconds, peers, expected] of [
  ['two witnesses prove a loss after 20 s', 20, witnesses, true],
  ['two witnesses prove no loss after 19 s', 19, witnesses, false],
  ['a lost node is no witness', 20, [witness('b'), witness('c', lost)], false],
  ['no node is lost while most of its zone is NotReady', 20, [...witnesses, node('d', notReady), node('e', notReady)], false],
  ['a node is lost although one other node is NotReady', 20, [...witnesses, node('d', notReady)], true],
  [
    'one peer that reaches the pods outweighs two witnesses',
    20,
    [...witnesses, node('d', ready, avoidanceReport([], []))],
    false,
  ],
] as const) {
  test(title, async (t) => {
    const api = setUp(t, seconds, undefined, peers);
    await api.run();
    assert.deepEqual([isLost(api.node()), api.requests().length > 0], [expected, expected]);
  });
}

test('a node that is excluded from disruption checks can be lost as the only node of its zone', async (t) => {
  const labels = { 'node.kubernetes.io/exclude-disruption': '', 'topology.kubernetes.io/zone': 'edge' };
  const api = setUp(t, 20, makeObject(kinds.nodes, 'a', node('a', ready), { labels }), witnesses);
  await api.run();
  assert.ok(isLost(api.node()));
});

test('a node is not lost if its heartbeat arrives while the witnesses are read', async (t) => {
  const { run, cluster, renewals, writes } = setUp(t, 20, undefined, witnesses);
  cluster.fault = (line) => (line.includes('/nodes/b') ? void renewals.see(lease('a', 20_000)) : undefined);
  await run();
  assert.deepEqual(writes(), []);
});

test("a lost node loses that condition when the cluster returns to Kubernetes' timing", async (t) => {
  const api = setUp(t, 20, node('a', ready, lost), witnesses);
  api.earlyHandling.isEnabled = false;
  await api.run();
  assert.deepEqual([lostConditionOf(api.node()), readyStatusOf(api.node())], [undefined, 'True']);
});

test("the return of a lost node's pods is recorded once", async (t) => {
  const api = setUp(t, 20, node('a', ready, lost), [witness('b'), node('c', ready, avoidanceReport([], []))]);
  await api.run();
  api.see(api.node());
  await api.run();
  assert.deepEqual([lostConditionOf(api.node())?.reason, api.writes()], ['PodsRespond', ['PATCH nodes/a/status']]);
});
