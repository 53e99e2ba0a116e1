import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskPressurePolicy, planCollection } from './plan-collection.ts';

const policy = {
  imageGCHighThresholdPercent: 85,
  imageGCLowThresholdPercent: 80,
  imageMinimumGCAgeMs: 120_000,
  imageMaximumGCAgeMs: 0,
};
const nowMs = 10_000_000;
const image = (id: string, sizeBytes: number, lastUsedMs = 0, addedMs = 0) => ({ id, sizeBytes, lastUsedMs, addedMs });
const images = [
  image('recent', 30, 9_000),
  image('oldest', 30, 1_000),
  image('never-used', 30, 0, 5_000),
  image('new', 30, 0, nowMs - 1),
];

// The expected values follow the thresholds of Kubernetes' image garbage collection.
const cases = [
  { name: 'deletes no image below the high threshold', availableBytes: 160, remove: [], wantedBytes: 0 },
  {
    name: 'deletes least recently used images down to the low threshold',
    availableBytes: 150,
    remove: ['never-used', 'oldest'],
    wantedBytes: 50,
  },
  {
    name: 'keeps images below the minimum age, even on a full disk',
    availableBytes: 0,
    remove: ['never-used', 'oldest', 'recent'],
    wantedBytes: 200,
  },
];

for (const { name, availableBytes, remove, wantedBytes } of cases) {
  test(name, () => {
    const plan = planCollection(images, { capacityBytes: 1000, availableBytes }, policy, nowMs);
    assert.deepEqual(plan, { remove, wantedBytes, freedBytes: remove.length * 30 });
  });
}

test('images unused for longer than the maximum age are deleted regardless of disk usage', () => {
  const aged = { ...policy, imageMaximumGCAgeMs: 9_995_000 };
  const plan = planCollection(images, { capacityBytes: 1000, availableBytes: 900 }, aged, nowMs);
  assert.deepEqual(plan.remove, ['oldest']);
});

test('a high threshold of 100 disables collection, even on a full disk', () => {
  const off = {
    imageGCHighThresholdPercent: 100,
    imageGCLowThresholdPercent: 80,
    imageMinimumGCAgeMs: 0,
    imageMaximumGCAgeMs: 0,
  };
  const unused = [{ id: 'a', sizeBytes: 1, addedMs: 0, lastUsedMs: 0 }];
  assert.deepEqual(planCollection(unused, { capacityBytes: 100, availableBytes: 0 }, off, 1).remove, []);
});

test('of a selection, new images are deleted only on request, and other images never', () => {
  const disk = { capacityBytes: 1_000, availableBytes: 800 };
  const removed = (includesRecent: boolean) =>
    planCollection(images, disk, diskPressurePolicy(policy, { ids: new Set(['recent', 'new']), includesRecent }), nowMs).remove;
  assert.deepEqual([removed(false), removed(true)], [['recent'], ['new', 'recent']]);
});

test('keeps the excepted images, even under disk pressure', () => {
  const sparing = { ...diskPressurePolicy(policy), except: new Set(['oldest']) };
  const { remove } = planCollection(images, { capacityBytes: 1000, availableBytes: 0 }, sparing, nowMs);
  assert.deepEqual(remove, ['never-used', 'recent']);
});
