import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type KubernetesObject, statusErrors } from '@flotilla/api';
import type { ApiClient, ServedResource } from '@flotilla/client';
import { estimateTimes } from './change-times.ts';
import { changesOfKinds } from './changes.ts';
import { listPace, timeLookupsMax, watchPace } from './limits.ts';
import { ChangeLog, type ObjectChange } from './object-changes.ts';
import { revisionBefore } from './revisions.ts';

test('finds the revision for a time by binary search, and tells if the time is no longer kept', async () => {
  const asked: number[] = [];
  // One revision per second; the first 100 are compacted.
  const timeOf = async (revision: number) => {
    asked.push(revision);
    return revision <= 100 ? undefined : revision * 1_000;
  };
  const newest = { revision: 1_000, atMs: 1_000_000 };
  assert.deepEqual(await revisionBefore(700_500, newest, timeOf), { revision: 700, atMs: 700_000, isOldest: false });
  assert.ok(asked.length <= 10, `${asked.length} questions`);
  assert.deepEqual(await revisionBefore(5_000, newest, timeOf), { revision: 101, atMs: 101_000, isOldest: true });
});

const pod = (uid: string, image: string, phase = 'Running') =>
  ({ metadata: { uid, resourceVersion: phase }, spec: { image }, status: { phase } }) as unknown as KubernetesObject;
const atStart = [pod('same', 'a', 'Pending'), pod('edited', 'a'), pod('back', 'a'), pod('old', 'a')];

test('every write but that of a status is reported, and a deleted object with its last content', () => {
  const log = new ChangeLog();
  const writes = [pod('same', 'a'), pod('edited', 'b'), pod('back', 'b'), pod('back', 'a'), pod('fresh', 'a'), pod('brief', 'a')];
  for (const object of writes) log.record(object, false);
  for (const object of [pod('brief', 'b'), pod('old', 'b')]) log.record(object, true);

  assert.deepEqual(
    log.changesSince(atStart).map(({ revision: _, ...change }) => change),
    [
      { kind: 'changed', before: pod('edited', 'a'), after: pod('edited', 'b') },
      { kind: 'changed back', before: pod('back', 'a'), after: pod('back', 'b') },
      { kind: 'new', after: pod('fresh', 'a') },
      { kind: 'came and went', before: pod('brief', 'b') },
      { kind: 'gone', before: pod('old', 'b') },
    ],
  );
});

test('without the writes, the two ends of the period are compared', () => {
  const log = ChangeLog.between(atStart, [pod('same', 'a'), pod('edited', 'b'), pod('back', 'a'), pod('fresh', 'a')]);
  assert.deepEqual(
    log.changesSince(atStart).map(({ kind, before, after }) => `${kind} ${(after ?? before)?.metadata.uid}`),
    ['changed edited', 'gone old', 'new fresh'],
  );
});

test('a change has the revision and time of its own write, and not those of a later status', () => {
  const version = (uid: string, revision: number, image: string, writtenSecond: number) => {
    const managedFields = [
      { time: new Date(writtenSecond * 1_000).toISOString() },
      { subresource: 'status', time: '2100-01-01' },
    ];
    return {
      metadata: { uid, resourceVersion: String(revision), managedFields },
      spec: { image },
    } as unknown as KubernetesObject;
  };
  const log = new ChangeLog();
  log.record(version('fresh', 11, 'a', 110), false);
  log.record(version('edited', 12, 'a', 20), false);
  log.record(version('edited', 13, 'b', 130), false);
  log.record(version('unstamped', 14, 'b', 30), false);
  for (const object of [version('fresh', 15, 'a', 110), version('edited', 16, 'b', 130)]) log.record(object, false);
  log.record(version('old', 17, 'a', 40), true);

  const changes = log.changesSince([version('edited', 2, 'a', 20), version('unstamped', 3, 'a', 30), version('old', 4, 'a', 40)]);
  assert.deepEqual(
    changes.map(({ revision, atMs }) => [revision, atMs]),
    [
      [11, 110_000],
      [13, 130_000],
      [14, undefined],
      [17, undefined],
    ],
  );
});

test('a burst of deletions is dated with few lookups, and never before an earlier change', async () => {
  const deletions = Array.from({ length: 1_000 }, (_, i): ObjectChange => ({ kind: 'gone', revision: 2 + i }));
  let lookups = 0;
  const times = await estimateTimes([...deletions, { kind: 'new', revision: 1, atMs: 65_000 }], 0, async (revision) => {
    lookups++;
    return revision < 900 ? 60_000 : 120_000;
  });
  assert.deepEqual(
    [0, 897, 898, 999].map((i) => times.get(deletions[i]!)),
    [65_000, 65_000, 120_000, 120_000],
  );
  assert.ok(lookups < 40, `${lookups} lookups`);
});

const deletionsOf = (length: number) => Array.from({ length }, (_, i): ObjectChange => ({ kind: 'gone', revision: 1 + i }));

test('of very many deletions, only the newest are dated', async () => {
  const deletions = deletionsOf(1_000);
  let lookups = 0;
  const times = await estimateTimes(deletions, 0, async (revision) => {
    lookups++;
    return revision * 60_000;
  });
  assert.deepEqual([lookups, times.get(deletions[0]!), times.get(deletions[999]!)], [timeLookupsMax, undefined, 60_000_000]);
});

test('a failed lookup leaves only its own change without a time', async () => {
  const deletions = deletionsOf(3);
  const times = await estimateTimes(deletions, 0, async (revision) => {
    if (revision === 2) throw statusErrors.serviceUnavailable('busy');
    return revision * 60_000;
  });
  assert.deepEqual(
    deletions.map((one) => times.get(one)),
    [60_000, undefined, 180_000],
  );
});

test('without the writes, an object with a status has the time of its change, and no revision', () => {
  const metadata = { resourceVersion: '9', creationTimestamp: new Date(7_000).toISOString() };
  const atEnd = [{ metadata: { ...metadata, uid: 'web' }, status: {} }, { metadata: { ...metadata, uid: 'prices' } }];
  const changes = ChangeLog.between([], atEnd as unknown as KubernetesObject[]).changesSince([]);
  assert.deepEqual(
    changes.map(({ revision, atMs }) => [revision, atMs]),
    [
      [undefined, 7_000],
      [9, 7_000],
    ],
  );
});

test('a deletion is not dated before its object was created', async () => {
  const before = { metadata: { creationTimestamp: new Date(7_000).toISOString() } } as KubernetesObject;
  const times = await estimateTimes([{ kind: 'came and went', before, revision: 5 }], 0, async () => 1_000);
  assert.deepEqual([...times.values()], [7_000]);
});

/** The changes of 60 kinds, of which 20 had writes, from an API whose watches take `watchMs` and first fail `failures` times. */
async function changesFrom(watchMs: number, failures = 0) {
  let nowMs = 0;
  const after = (_: number, run: () => void) => {
    queueMicrotask(run);
    return () => {};
  };
  const clock = { monotonicMs: () => nowMs, after };
  const [watches, lists] = [0, 1].map(() => ({ total: 0, open: 0, most: 0 }));
  const count = async (requests = { total: 0, open: 0, most: 0 }, tookMs = 0) => {
    const endMs = nowMs + tookMs;
    requests.total++;
    requests.most = Math.max(requests.most, ++requests.open);
    await setImmediate();
    requests.open--;
    nowMs = endMs;
  };
  const resource = ({ plural }: ServedResource) => ({
    async *watch() {
      await count(watches, watchMs);
      if (failures-- > 0) throw statusErrors.serviceUnavailable('busy');
      if (plural === 'written') yield { type: 'MODIFIED', object: pod('edited', 'b') };
      yield { type: 'BOOKMARK' };
    },
    list: () => count(lists).then(() => ({ items: atStart })),
  });
  const resources = Array.from({ length: 60 }, (_, i) => ({ plural: i < 20 ? 'written' : 'idle' }) as ServedResource);
  const period = { revision: 1, namespace: undefined };
  const kinds = await changesOfKinds(
    { resource, clock } as unknown as ApiClient,
    resources,
    period,
    new AbortController().signal,
  );
  const changed = kinds.filter(({ changes }) => changes[0]?.kind === 'changed').length;
  return { watches, lists, changed, gaps: kinds.filter(({ gap }) => gap !== undefined).length };
}

test('only the kinds that had writes are listed, a few at a time', async () => {
  const { lists, changed } = await changesFrom(1_000);
  assert.deepEqual([lists, changed], [{ total: 20, open: 0, most: listPace.atOnce.max }, 20]);
});

test('a slow API gets few watches at a time, and a fast one many', async () => {
  assert.equal((await changesFrom(5_000)).watches?.most, watchPace.atOnce.first);
  assert.equal((await changesFrom(1_000)).watches?.most, watchPace.atOnce.max);
});

test('a kind that fails is tried again, but not for ever', async () => {
  const { changed, gaps } = await changesFrom(1_000, 22);
  assert.deepEqual({ changed, gaps }, { changed: 20, gaps: 0 });
  assert.equal((await changesFrom(1_000, Infinity)).gaps, 60);
});
