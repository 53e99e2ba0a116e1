import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { kinds } from '@flotilla/api';
import { silentLogger, sleep } from '@flotilla/base';
import { FakeCluster, testRandom } from '@flotilla/client/testing';
import { eventually } from '@flotilla/testing';
import { LeadershipLostError, leaseLock, runElected } from './index.ts';

function setUp(t: TestContext) {
  const cluster = FakeCluster.onVirtualTime();
  t.after(() => cluster.stop());
  const leases = cluster.client().resource(kinds.leases);
  const options = {
    leases,
    leaseName: 'kube-scheduler',
    hostName: 'cp-1',
    clock: cluster.clock,
    random: testRandom,
    log: silentLogger,
  };
  return { cluster, leases, options };
}

test('the leader holds the Lease in kube-system with the identity <hostname>_<uuid>, and releases it when it stops', async (t) => {
  const { leases, options } = setUp(t);
  const holder = async () => (await leases.get('kube-scheduler', { namespace: 'kube-system' })).spec?.holderIdentity ?? '';
  const stop = new AbortController();
  let during = '';
  const lead = async () => {
    during = await holder();
    stop.abort();
  };
  await runElected({ ...options, enabled: true }, lead, stop.signal);
  assert.match(during, /^cp-1_[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
  assert.equal(await holder(), '');
});

test('with leader election disabled, leads immediately without API requests', async (t) => {
  const { cluster, options } = setUp(t);
  let led = false;
  const lead = async () => {
    led = true;
  };
  const reported: boolean[] = [];
  await runElected({ ...options, enabled: false, onLeading: (is) => void reported.push(is) }, lead, new AbortController().signal);
  assert.ok(led);
  assert.deepEqual(reported, [true], '"flotilla up" waits for a leader');
  assert.deepEqual(cluster.requests, []);
});

test('reads the Lease while lists fail', async (t) => {
  const { leases } = setUp(t);
  t.mock.method(leases, 'list', () => Promise.reject(new Error('the watch cache lags')));
  const lock = leaseLock(leases, 'kube-system', 'example');
  assert.equal(await lock.get(t.signal), undefined);
  await lock.create({ holderIdentity: 'a' }, t.signal);
  assert.equal((await lock.get(t.signal))?.spec?.holderIdentity, 'a');
});

test('records events on the Lease when it starts and stops leading', async (t) => {
  const { options } = setUp(t);
  const events: string[] = [];
  const normal = (object: { kind: string }, reason: string, message: string) => {
    events.push(`${object.kind} ${reason} ${message}`);
  };
  await runElected({ ...options, enabled: true, recorder: { normal, warning: normal } }, async () => {}, t.signal);
  assert.match(events.join(), /^Lease LeaderElection cp-1_\S+ became leader,Lease LeaderElection cp-1_\S+ stopped leading$/);
});

test('rejects a retry period of zero', async (t) => {
  const { options } = setUp(t);
  await assert.rejects(
    runElected({ ...options, enabled: true, retryPeriodMs: 0 }, async () => {}, t.signal),
    RangeError,
  );
});

test('the Lease is long with one API server, and short once a second one has started', async (t) => {
  const { leases, options } = setUp(t);
  const namespace = 'kube-system';
  const labels = { 'apiserver.kubernetes.io/identity': 'kube-apiserver' };
  const lead = async () => {
    for (const [name, seconds] of Object.entries({ first: 75, second: 15 })) {
      await leases.create({
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { namespace, name, labels },
        spec: {},
      });
      await eventually(
        `the Lease lasts ${seconds} s`,
        async () => assert.equal((await leases.get('kube-scheduler', { namespace })).spec?.leaseDurationSeconds, seconds),
        30_000,
      );
    }
  };
  await runElected({ ...options, enabled: true, identityLeases: () => leases }, lead, t.signal);
});

test('a Lease that cannot be read does not count as missing', async (t) => {
  const { cluster, leases } = setUp(t);
  cluster.fault = () => ({ code: 403, reason: 'Forbidden' });
  await assert.rejects(leaseLock(leases, 'kube-system', 'example').get(t.signal));
});

test("a process with a Lease of its own does not watch the API servers' Leases", async (t) => {
  const { cluster, leases, options } = setUp(t);
  const own = { ...options, enabled: true, identityLeases: () => leases, resourceName: 'second-scheduler' };
  await runElected(own, () => cluster.sleep(3_000), t.signal);
  assert.doesNotMatch(cluster.requests.join(), /labelSelector/);
});

test('a leader that loses its Lease ends its work, and leads again once the API is back', async (t) => {
  const { cluster, options } = setUp(t);
  const steps: string[] = [];
  const lead = async (leading: AbortSignal) => {
    steps.push('leads');
    if (steps.length > 1) return;
    cluster.fault = () => ({ code: 403, reason: 'Forbidden' });
    await once(leading, 'abort');
    cluster.fault = () => undefined;
    await sleep(cluster.clock, 5_000);
    steps.push('ended');
  };
  const running = runElected({ ...options, enabled: true, onLost: () => void steps.push('lost') }, lead, t.signal);
  await cluster.sleep(20_000);
  await running;
  assert.deepEqual(steps, ['leads', 'lost', 'ended', 'leads']);
});

test('the process must exit if its work does not end after the Lease is lost', async (t) => {
  const { cluster, options } = setUp(t);
  const lead = () => {
    cluster.fault = () => ({ code: 403, reason: 'Forbidden' });
    return new Promise<void>(() => {});
  };
  const failed = assert.rejects(runElected({ ...options, enabled: true }, lead, t.signal), LeadershipLostError);
  await cluster.sleep(80_000);
  await failed;
});

test('a leader knows that it is alone even if its watch of the API servers is not served yet', async (t) => {
  const { cluster, leases, options } = setUp(t);
  const metadata = { namespace: 'kube-system', name: 'first', labels: { 'apiserver.kubernetes.io/identity': 'kube-apiserver' } };
  await leases.create({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec: {} });
  const other = FakeCluster.onVirtualTime();
  t.after(() => other.stop());
  const lead = async () => {
    await cluster.sleep(3_000);
    assert.equal((await leases.get('kube-scheduler', { namespace: 'kube-system' })).spec?.leaseDurationSeconds, 75);
  };
  await runElected({ ...options, enabled: true, identityLeases: () => other.client().resource(kinds.leases) }, lead, t.signal);
});
