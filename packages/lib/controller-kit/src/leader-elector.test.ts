import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { type Lease, type Persisted, statusErrors } from '@flotilla/api';
import { ManualClock, seededRandom, silentLogger, sleep } from '@flotilla/base';
import { LeaderElector, LeadershipLostError, type LeaseLock } from './index.ts';
import type { LeaderElectorOptions } from './leader-elector.ts';
import { isLongLease } from './long-lease.ts';

type Spec = NonNullable<Lease['spec']>;

/** An in-memory Lease with compare-and-swap writes. It is unreachable for identities in `cut`. */
class FakeLease {
  current: Persisted<Lease> | undefined;
  readonly cut = new Set<string>();
  /** Identities whose writes succeed, but whose responses are lost. */
  readonly unanswered = new Set<string>();
  /** If set, runs instead of each update. */
  fault: (() => Promise<never>) | undefined;
  watched = true;
  readonly #listeners = new Set<(lease: Persisted<Lease>) => void>();
  #version = 0;

  lockFor(identity: string): LeaseLock {
    const reach = () => {
      if (this.cut.has(identity)) throw new Error('unreachable');
    };
    const answer = async (lease: Persisted<Lease>, signal: AbortSignal) => {
      if (this.unanswered.has(identity)) await once(signal, 'abort');
      signal.throwIfAborted();
      return lease;
    };
    return {
      name: 'test',
      get: async () => {
        reach();
        return this.current;
      },
      create: async (spec, signal) => {
        reach();
        if (this.current !== undefined) throw statusErrors.alreadyExists({ group: '', resource: 'leases' }, 'test');
        return answer(this.write(spec), signal);
      },
      update: async (last, spec, signal) => {
        reach();
        await this.fault?.();
        if (last.metadata.resourceVersion !== this.current?.metadata.resourceVersion) {
          throw statusErrors.conflict({ group: '', resource: 'leases' }, 'test');
        }
        return answer(this.write(spec, last.metadata.annotations), signal);
      },
      observe: async (listener, signal) => {
        if (!this.watched) return;
        this.#listeners.add(listener);
        signal.addEventListener('abort', () => this.#listeners.delete(listener));
      },
    };
  }

  write(spec: Spec, annotations: Readonly<Record<string, string>> = {}): Persisted<Lease> {
    const metadata = { name: 'test', uid: 'u', resourceVersion: String(++this.#version), creationTimestamp: '', annotations };
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec };
    this.current = lease;
    for (const listener of this.#listeners) listener(lease);
    return lease;
  }
}

class Candidate {
  leading = false;
  ended: unknown = undefined;
  readonly stop = new AbortController();
  readonly run: Promise<void>;

  constructor(
    identity: string,
    lease: FakeLease,
    clock: ManualClock,
    lock = lease.lockFor(identity),
    options: Partial<LeaderElectorOptions> = {},
  ) {
    const onLeading = (leading: boolean) => {
      this.leading = leading;
    };
    const elector = new LeaderElector({
      lock,
      identity,
      clock,
      random: seededRandom(1),
      log: silentLogger,
      onLeading,
      ...options,
    });
    const lead = (signal: AbortSignal) =>
      new Promise<void>((resolve) => {
        if (signal.aborted) resolve();
        signal.addEventListener('abort', () => resolve(), { once: true });
      });
    this.run = elector.run(lead, this.stop.signal).then(
      () => {
        this.ended = 'clean';
      },
      (error: unknown) => {
        this.ended = error;
      },
    );
  }
}

/** One turn of the event loop is enough, because the fake Lease does no I/O. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

async function pass(clock: ManualClock, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 250) {
    clock.advance(250);
    await settled();
  }
}

test('a standby takes over immediately when the leader stops cleanly', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const a = new Candidate('a', lease, clock);
  await settled();
  const b = new Candidate('b', lease, clock);
  await pass(clock, 60_000);
  assert.deepEqual([a.leading, b.leading], [true, false]);
  assert.equal(lease.current?.spec?.leaseTransitions, 0);
  a.stop.abort();
  await settled();
  assert.deepEqual([a.leading, b.leading, a.ended], [false, true, 'clean']);
  assert.equal(lease.current?.spec?.holderIdentity, 'b');
  assert.equal(lease.current?.spec?.leaseTransitions, 1);
  b.stop.abort();
  await settled();
  assert.equal(lease.current?.spec?.holderIdentity, '');
  assert.equal(clock.pending, 0);
});

for (const watched of [true, false]) {
  test(`a partitioned leader stops leading before a standby ${watched ? 'with' : 'without'} a Lease watch takes over`, async () => {
    const clock = new ManualClock();
    const lease = new FakeLease();
    lease.watched = watched;
    const a = new Candidate('a', lease, clock);
    await settled();
    const b = new Candidate('b', lease, clock);
    await pass(clock, 20_000);
    lease.cut.add('a');
    const cutMs = clock.monotonicMs();
    while (a.leading) {
      assert.equal(b.leading, false, 'never two at once');
      await pass(clock, 250);
    }
    assert.ok(a.ended instanceof LeadershipLostError);
    assert.ok(clock.monotonicMs() - cutMs <= 12_000, 'renew deadline');
    while (!b.leading) await pass(clock, 250);
    assert.ok(clock.monotonicMs() - cutMs <= 18_000, `took over after ${clock.monotonicMs() - cutMs} ms`);
    b.stop.abort();
    await settled();
    assert.equal(clock.pending, 0);
  });
}

test('a leader counts its lease from its request, so a slow reply does not let it lead beside its successor', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const lock = lease.lockFor('a');
  // The write takes effect at once. Its reply comes just within the request's deadline, and is the last to get through.
  const update: LeaseLock['update'] = async (...args) => {
    const written = await lock.update(...args);
    lease.cut.add('a');
    await sleep(clock, 4_750);
    return written;
  };
  const a = new Candidate('a', lease, clock, { ...lock, update });
  await settled();
  const b = new Candidate('b', lease, clock);

  while (!b.leading) await pass(clock, 250);
  assert.ok(a.ended instanceof LeadershipLostError);
});

test('exactly one of two candidates that start together leads', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const candidates = [new Candidate('a', lease, clock), new Candidate('b', lease, clock)];
  await pass(clock, 10_000);
  assert.equal(candidates.filter(({ leading }) => leading).length, 1);
  for (const { stop } of candidates) stop.abort();
  await settled();
});

test('a candidate whose acquire response is lost leads at its next attempt, before the lease expires', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  lease.unanswered.add('a');
  const a = new Candidate('a', lease, clock);
  await settled();
  assert.equal(lease.current?.spec?.holderIdentity, 'a');
  lease.unanswered.clear();
  await pass(clock, 7_500);
  assert.equal(a.leading, true);
  a.stop.abort();
  await settled();
  assert.equal(clock.pending, 0);
});

test('stops leading at the renew deadline while a request hangs', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const leader = new Candidate('a', lease, clock);
  await settled();
  let attempts = 0;
  lease.fault = async () => {
    await sleep(clock, ++attempts <= 1 ? 3_000 : 600_000);
    throw new Error('overloaded');
  };
  await pass(clock, 11_750);
  assert.equal(leader.leading, true);
  await pass(clock, 250);
  assert.equal(leader.leading, false);
  assert.ok(leader.ended instanceof LeadershipLostError);
});

test("reports lost leadership even if the leader's work does not stop", async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const options = { lock: lease.lockFor('a'), identity: 'a', clock, random: seededRandom(1), log: silentLogger };
  const running = new LeaderElector(options).run(() => new Promise(() => {}), new AbortController().signal);
  const lost = assert.rejects(running, LeadershipLostError);
  await settled();
  lease.cut.add('a');
  await pass(clock, 12_500);
  await lost;
});

test("a write that leaves the lease's spec unchanged does not renew it", async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const other = lease.lockFor('other');
  const { signal } = new AbortController();
  await other.create({ holderIdentity: 'dead', leaseDurationSeconds: 15 }, signal);
  const standby = new Candidate('standby', lease, clock);
  for (let i = 0; i < 5; i++) {
    await other.update(lease.current!, { ...lease.current?.spec }, signal);
    await pass(clock, 4_000);
  }
  assert.equal(standby.leading, true);
  standby.stop.abort();
  await standby.run;
});

test('acquires and keeps the lease while every request takes 4 s', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const lock = lease.lockFor('a');
  const leader = new Candidate('a', lease, clock, {
    ...lock,
    get: (signal) => sleep(clock, 4_000, signal).then(() => lock.get(signal)),
    create: (spec, signal) => sleep(clock, 4_000, signal).then(() => lock.create(spec, signal)),
    update: (last, spec, signal) => sleep(clock, 4_000, signal).then(() => lock.update(last, spec, signal)),
  });
  await pass(clock, 40_000);
  assert.equal(leader.leading, true);
});

test('renews again immediately after a renewal times out', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const leader = new Candidate('a', lease, clock);
  await settled();
  lease.unanswered.add('a');
  await pass(clock, 2_000);
  const unanswered = lease.current;
  lease.unanswered.clear();
  await pass(clock, 5_000);
  assert.notEqual(lease.current, unanswered);
  assert.equal(leader.leading, true);
});

test('a standby without a watch acquires a released lease within one retry period', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  lease.watched = false;
  const leader = new Candidate('a', lease, clock);
  await settled();
  const standby = new Candidate('b', lease, clock);
  await settled();
  leader.stop.abort();
  await pass(clock, 2_500);
  assert.equal(standby.leading, true);
});

test('a standby that is stopped during a request ends immediately', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const get = (signal: AbortSignal) => sleep(clock, 1_000, signal).then(() => undefined);
  const standby = new Candidate('a', lease, clock, { ...lease.lockFor('a'), get });
  standby.stop.abort();
  await settled();
  assert.equal(standby.ended, 'clean');
});

test('renews again immediately after a connection error', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const leader = new Candidate('a', lease, clock);
  await settled();
  const acquired = lease.current;
  lease.fault = async () => {
    lease.fault = undefined;
    throw new Error('connection reset');
  };
  await pass(clock, 2_000);
  assert.notEqual(lease.current, acquired);
  assert.equal(leader.leading, true);
});

/** A leader `a` that expects no standby, just after its first renewal. */
async function loneLeader(options: Partial<LeaderElectorOptions> = {}) {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const a = new Candidate('a', lease, clock, undefined, { isAlone: () => true, ...options });
  await settled();
  await pass(clock, 2_000);
  const writesWithin = async (ms: number) => {
    const before = Number(lease.current?.metadata.resourceVersion);
    await pass(clock, ms);
    return Number(lease.current?.metadata.resourceVersion) - before;
  };
  return { clock, lease, a, writesWithin };
}

test('a leader without a standby writes its Lease once a minute', async () => {
  const { a, writesWithin } = await loneLeader();
  assert.equal(await writesWithin(180_000), 3);
  assert.ok(a.leading);
});

test('a candidate takes a long Lease over in 15 s, after the leader that is cut off has stopped', async () => {
  for (const sinceWriteMs of [0, 4_750, 5_000, 55_000, 59_750]) {
    const { clock, lease, a } = await loneLeader();
    await pass(clock, sinceWriteMs);
    lease.cut.add('a');
    const b = new Candidate('b', lease, clock);
    await settled();
    await pass(clock, 14_750);
    assert.deepEqual([a.leading, b.leading], [false, false]);
    await pass(clock, 250);
    assert.ok(b.leading, `${sinceWriteMs} ms after a write`);
  }
});

test('a leader counts a long Lease from the request that read it, so a slow reply does not let it lead beside its successor', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const lock = lease.lockFor('a');
  let b: Candidate | undefined;
  // A candidate shortens the Lease right after the read. The reply is the last to get through.
  const get: LeaseLock['get'] = async (signal) => {
    const read = await lock.get(signal);
    if (!isLongLease(read)) return read;
    lease.cut.add('a');
    b = new Candidate('b', lease, clock);
    await sleep(clock, 4_750);
    return read;
  };
  const a = new Candidate('a', lease, clock, { ...lock, get }, { isAlone: () => true });
  await settled();

  while (!b?.leading) await pass(clock, 250);
  assert.ok(a.ended instanceof LeadershipLostError);
});

test('a leader that can only read stops before its long Lease expires', async () => {
  const { clock, lease, a } = await loneLeader();
  lease.fault = () => Promise.reject(new Error('the store is full'));
  await pass(clock, (lease.current?.spec?.leaseDurationSeconds ?? 0) * 1_000 - 250);
  assert.ok(a.ended instanceof LeadershipLostError);
});

test('a leader keeps a long Lease through an outage of 8 s', async () => {
  const { clock, lease, a } = await loneLeader();
  await pass(clock, 4_750);
  lease.cut.add('a');
  await pass(clock, 8_000);
  lease.cut.clear();
  await pass(clock, 20_000);
  assert.ok(a.leading);
});

/** A leader `a` whose requests take effect after `link.delayMs`, unless they time out first. */
async function slowLeader(options: Partial<LeaderElectorOptions> = {}) {
  const clock = new ManualClock();
  const lease = new FakeLease();
  const link = { delayMs: 0 };
  const inner = lease.lockFor('a');
  const delayed = async <T>(signal: AbortSignal, send: () => Promise<T>) => {
    if (link.delayMs > 0) await sleep(clock, link.delayMs, signal);
    signal.throwIfAborted();
    return send();
  };
  const lock: LeaseLock = {
    ...inner,
    get: (signal) => delayed(signal, () => inner.get(signal)),
    update: (last, spec, signal) => delayed(signal, () => inner.update(last, spec, signal)),
  };
  const a = new Candidate('a', lease, clock, lock, { isAlone: () => true, ...options });
  await pass(clock, 3_000);
  link.delayMs = 3_000;
  await pass(clock, 15_000);
  return { clock, lease, link, a };
}

test('a lone leader that has seen a slow response keeps leading while each takes 20 s', async () => {
  const { clock, link, a } = await slowLeader();
  link.delayMs = 20_000;
  await pass(clock, 400_000);
  assert.ok(a.leading);
});

test('a leader with a patient Lease stops before a candidate takes over', async () => {
  const { clock, lease, a } = await slowLeader();
  lease.cut.add('a');
  const b = new Candidate('b', lease, clock);
  await pass(clock, 40_000);
  assert.ok(a.leading);
  while (a.leading) await pass(clock, 250);
  await pass(clock, 4_000);
  assert.equal(b.leading, false);
  await pass(clock, 10_000);
  assert.ok(b.leading);
});

test('five minutes after the last slow response, a candidate may shorten the Lease again', async () => {
  const { clock, lease, link } = await slowLeader();
  link.delayMs = 0;
  await pass(clock, 290_000);
  assert.equal(isLongLease(lease.current), false);
  await pass(clock, 30_000);
  assert.ok(isLongLease(lease.current));
});

test('a leader that misses the response to its return to a short Lease stops before a candidate takes over', async () => {
  let isAlone = true;
  const { clock, lease, link, a } = await slowLeader({ isAlone: () => isAlone });
  link.delayMs = 0;
  isAlone = false;
  while (lease.current?.spec?.leaseDurationSeconds !== 15) {
    if (clock.monotonicMs() > 25_000) lease.unanswered.add('a');
    await pass(clock, 250);
  }
  lease.cut.add('a');
  const b = new Candidate('b', lease, clock);
  while (!b.leading) await pass(clock, 250);
  assert.ok(a.ended instanceof LeadershipLostError);
});

test('a leader with a standby keeps a short Lease despite slow responses, and reports when they cost it the Lease', async () => {
  const warnings: string[] = [];
  const recorder = { normal() {}, warning: (_: unknown, reason: string) => void warnings.push(reason) };
  const { clock, lease, link } = await slowLeader({ isAlone: () => false, recorder });
  assert.deepEqual([lease.current?.spec?.leaseDurationSeconds, warnings], [15, []]);
  link.delayMs = 20_000;
  await pass(clock, 15_000);
  assert.deepEqual(warnings, ['LeadershipLost']);
});

test('an unexpected standby makes the leader renew every 2 s, and does not replace it', async () => {
  const { clock, lease, a, writesWithin } = await loneLeader();
  const b = new Candidate('b', lease, clock);
  await pass(clock, 5_000);
  assert.equal(await writesWithin(80_000), 40);
  assert.deepEqual([a.leading, b.leading], [true, false]);
});

test('the Lease is short while a standby is expected, for one that cannot shorten it', async () => {
  let isAlone = true;
  const { clock, lease } = await loneLeader({ isAlone: () => isAlone });
  isAlone = false;
  await pass(clock, 5_000);
  assert.equal(lease.current?.spec?.leaseDurationSeconds, 15);
  isAlone = true;
  await pass(clock, 2_000);
  assert.equal(lease.current?.spec?.leaseDurationSeconds, 75);
});

test('a leader with other than the default durations renews at its retry period', async () => {
  for (const options of [{ leaseDurationMs: 30_000 }, { renewDeadlineMs: 5_000 }, { retryPeriodMs: 1_000 }]) {
    const { writesWithin } = await loneLeader(options);
    assert.equal(await writesWithin(10_000), 10_000 / (options.retryPeriodMs ?? 2_000));
  }
});

test("a candidate does not shorten a Lease that has only an earlier holder's annotation", async () => {
  const { clock, lease, a } = await loneLeader();
  a.stop.abort();
  await settled();
  const b = new Candidate('b', lease, clock, undefined, { leaseDurationMs: 120_000, renewDeadlineMs: 100_000 });
  await settled();
  lease.cut.add('b');
  const c = new Candidate('c', lease, clock);
  await pass(clock, 30_000);
  assert.deepEqual([b.leading, c.leading], [true, false]);
});

/** A candidate `a` just after its first attempt, with a record of its requests and of its warnings and errors. */
async function startCandidate(existing?: Spec, options: Partial<LeaderElectorOptions> = {}) {
  const clock = new ManualClock();
  const lease = new FakeLease();
  if (existing !== undefined) lease.write(existing);
  const requests: string[] = [];
  const problems: unknown[] = [];
  const report = (_fields: unknown, message?: string) => void problems.push(message);

  const inner = lease.lockFor('a');
  const lock: LeaseLock = {
    ...inner,
    get(signal) {
      requests.push('get');
      return inner.get(signal);
    },
    update(last, spec, signal) {
      requests.push('update');
      return inner.update(last, spec, signal);
    },
  };
  const a = new Candidate('a', lease, clock, lock, { log: { ...silentLogger, warn: report, error: report }, ...options });
  await settled();
  requests.length = 0;
  return { clock, lease, lock, a, requests, problems };
}

const heldByOther = { holderIdentity: 'other', leaseDurationSeconds: 15 };

test('rejects durations with which a leader could outlast its Lease, or could not retry', () => {
  for (const options of [
    { leaseDurationMs: 10_000 },
    { renewDeadlineMs: 16_000 },
    { renewDeadlineMs: 2_400 },
    { retryPeriodMs: 0 },
  ])
    assert.throws(() => new Candidate('a', new FakeLease(), new ManualClock(), undefined, options), RangeError);
});

for (const [title, spec, waitMs] of [
  ["its holder's duration", { ...heldByOther, leaseDurationSeconds: 40 }, 40_000],
  ["the candidate's duration if it states none", { holderIdentity: 'other' }, 15_000],
] as const) {
  test(`a Lease expires after ${title}`, async () => {
    const { clock, a } = await startCandidate(spec);
    await pass(clock, waitMs - 250);
    assert.equal(a.leading, false);
    await pass(clock, 250);
    assert.equal(a.leading, true);
  });
}

test('a standby that is stopped never leads', async () => {
  const { a, clock } = await startCandidate(heldByOther, { onLeading: () => assert.fail('it leads') });
  a.stop.abort();
  await settled();
  assert.deepEqual([a.ended, clock.pending], ['clean', 0]);
});

test('a candidate that is stopped while it acquires the Lease releases it', async () => {
  const { lease, lock, a } = await startCandidate(heldByOther);
  const { update } = lock;
  lock.update = (...args) => update(...args).finally(() => a.stop.abort());
  lease.write({});
  await settled();
  assert.deepEqual([a.ended, lease.current?.spec?.holderIdentity], ['clean', '']);
});

test('a standby sends no requests while its watch reports renewals', async () => {
  const { clock, lease, requests } = await startCandidate(heldByOther);
  for (let second = 0; second < 20; second++) {
    lease.write({ ...heldByOther, renewTime: String(second) });
    await pass(clock, 1_000);
  }
  assert.deepEqual(requests, []);
});

test('a standby shortens a Lease as soon as it becomes long', async () => {
  const clock = new ManualClock();
  const lease = new FakeLease();
  new Candidate('a', lease, clock, undefined, { isAlone: () => true });
  await settled();
  new Candidate('b', lease, clock);
  await pass(clock, 2_000);
  assert.equal(lease.current?.spec?.leaseDurationSeconds, 15);
});

for (const [title, error, warnings] of [
  ['lacks permission warns', statusErrors.unauthorized('no'), 2],
  ['meets an outage stays quiet', new Error('unreachable'), 0],
] as const) {
  test(`a candidate that ${title}, and retries once per period`, async () => {
    const { clock, lease, requests, problems } = await startCandidate({ ...heldByOther, leaseDurationSeconds: 1 });
    lease.fault = () => Promise.reject(error);
    await pass(clock, 4_000);
    assert.deepEqual([requests, problems.length], [['get', 'update', 'get', 'update'], warnings]);
  });
}

test('a renewal takes one request, and keeps the time and count of the takeover', async () => {
  const { clock, lease, requests } = await startCandidate({ acquireTime: 'earlier', leaseTransitions: 4 });
  const takenAt = lease.current?.spec?.renewTime;
  await pass(clock, 4_000);
  const { acquireTime, leaseTransitions } = lease.current?.spec ?? {};
  assert.deepEqual([requests, acquireTime, leaseTransitions], [['update', 'update'], takenAt, 5]);
});

test('a leader whose Lease another process has taken stops at its next renewal', async () => {
  const { clock, lease, a } = await startCandidate();
  const taken = lease.write(heldByOther);
  await pass(clock, 2_000);
  assert.match(String(a.ended), /no longer held/);
  assert.equal(lease.current, taken);
});

test('a leader creates its Lease again if it is deleted', async () => {
  const { clock, lease, a } = await startCandidate();
  lease.current = undefined;
  await pass(clock, 2_000);
  assert.ok(a.leading);
  assert.notEqual(lease.current, undefined);
});

for (const fate of ['taken', 'deleted']) {
  test(`a leader that stops does not write a Lease that was ${fate}`, async () => {
    const { lease, a, requests, problems } = await startCandidate();
    lease.current = fate === 'taken' ? lease.write(heldByOther) : undefined;
    a.stop.abort();
    await settled();
    assert.deepEqual([a.ended, requests, problems], ['clean', ['get'], []]);
  });
}

test('a leader that stops during a renewal releases the Lease without renewing it again', async () => {
  const { clock, lease, a, requests } = await startCandidate();
  lease.unanswered.add('a');
  await pass(clock, 2_000);
  lease.unanswered.clear();
  a.stop.abort();
  await settled();
  assert.deepEqual([requests, lease.current?.spec?.holderIdentity], [['update', 'get', 'update'], '']);
});

test('an edit of its metadata does not make a long Lease short', async () => {
  const { clock, lease } = await loneLeader();
  lease.write({ ...lease.current?.spec }, { ...lease.current?.metadata.annotations, note: 'edited' });
  await pass(clock, 10_000);
  assert.equal(lease.current?.spec?.leaseDurationSeconds, 75);
});

test('the successor of a crashed leader holds a long Lease, although it has shortened the old one', async () => {
  const { clock, lease } = await loneLeader();
  lease.cut.add('a');
  new Candidate('b', lease, clock, undefined, { isAlone: () => true });
  await pass(clock, 20_000);
  assert.deepEqual([lease.current?.spec?.holderIdentity, lease.current?.spec?.leaseDurationSeconds], ['b', 75]);
});
