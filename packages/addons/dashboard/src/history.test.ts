import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KubernetesObject } from '@flotilla/api';
import { ChangeLog } from './object-changes.js';
import { revisionBefore } from './revisions.js';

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
  const log = new ChangeLog(atStart);
  const writes = [pod('same', 'a'), pod('edited', 'b'), pod('back', 'b'), pod('back', 'a'), pod('fresh', 'a'), pod('brief', 'a')];
  for (const object of writes) log.record(object, false);
  for (const object of [pod('brief', 'b'), pod('old', 'b')]) log.record(object, true);

  assert.deepEqual(log.changes(), [
    { kind: 'changed', before: pod('edited', 'a'), after: pod('edited', 'b') },
    { kind: 'changed back', before: pod('back', 'a'), after: pod('back', 'b') },
    { kind: 'new', after: pod('fresh', 'a') },
    { kind: 'came and went', before: pod('brief', 'b') },
    { kind: 'gone', before: pod('old', 'b') },
  ]);
});

test('without the writes, the two ends of the period are compared', () => {
  const log = new ChangeLog(atStart);
  log.recordEnd([pod('same', 'a'), pod('edited', 'b'), pod('back', 'a'), pod('fresh', 'a')]);
  assert.deepEqual(
    log.changes().map(({ kind, before, after }) => `${kind} ${(after ?? before)?.metadata.uid}`),
    ['changed edited', 'gone old', 'new fresh'],
  );
});
