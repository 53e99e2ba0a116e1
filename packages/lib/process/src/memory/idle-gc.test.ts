// @test process=own

// Needs its own process: it measures the heap.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { ManualClock } from '@flotilla/base';
import { collectWhenQuiet, ownHeap } from './idle-gc.ts';

const mebibyte = 1_048_576;
const minuteMs = 60_000;

function heapOf(total: number) {
  return {
    total: total * mebibyte,
    used: 5 * mebibyte,
    busy: 0,
    collections: 0,
    trims: 0,
    totalBytes() {
      return this.total;
    },
    usedBytes() {
      return this.used;
    },
    busyPart() {
      return this.busy;
    },
    collect() {
      this.collections++;
    },
    trim() {
      this.trims++;
    },
  };
}

test('collects garbage when the process becomes idle, and again after caches have expired', () => {
  const clock = new ManualClock();
  const heap = heapOf(10);
  const stop = collectWhenQuiet(clock, heap);
  clock.advance(5 * minuteMs);
  assert.equal(heap.collections, 2, 'the garbage of the start');
  heap.collections = 0;
  assert.equal(heap.trims, 25, 'free memory goes back all the same');
  Object.assign(heap, { total: 80 * mebibyte, busy: 0.5 });
  clock.advance(5 * minuteMs);
  assert.equal(heap.collections, 0, 'it is still at work');
  assert.equal(heap.trims, 25);
  heap.busy = 0.02;
  clock.advance(10_000);
  assert.equal(heap.collections, 1);
  clock.advance(3 * minuteMs);
  assert.equal(heap.collections, 2);
  heap.total = 40 * mebibyte;
  clock.advance(10 * minuteMs);
  assert.equal(heap.collections, 2, 'what stayed is in use');
  heap.total = 60 * mebibyte;
  clock.advance(10 * minuteMs);
  assert.equal(heap.collections, 4);
  Object.assign(heap, { total: 90 * mebibyte, busy: 0.5 });
  clock.advance(10 * minuteMs);
  heap.busy = 0;
  clock.advance(minuteMs);
  assert.equal(heap.collections, 5, 'what it held while it was busy again does not count as in use');
  stop();
  heap.total = 600 * mebibyte;
  clock.advance(10 * minuteMs);
  assert.equal(heap.collections, 5, 'it has ended');
});

for (const minutes of [2, 20])
  test(`collects garbage when a light load of ${minutes} minutes ends`, () => {
    const clock = new ManualClock();
    const heap = heapOf(10);
    collectWhenQuiet(clock, heap);
    Object.assign(heap, { total: 20 * mebibyte, busy: 0.03 });
    clock.advance(minutes * minuteMs);
    const underLoad = heap.collections;
    heap.busy = 0.001;
    clock.advance(20_000);
    assert.equal(heap.collections, underLoad + 1);
    clock.advance(60 * minuteMs);
    assert.equal(heap.collections, underLoad + 2);
  });

test('periodic work and idle noise cause no collections', () => {
  for (const pattern of [[0.03, 0.03, 0], [0.05, 0, 0, 0], [0.002, 0.002, 0.002, 0.002, 0], [0.03]]) {
    const clock = new ManualClock();
    const heap = heapOf(10);
    collectWhenQuiet(clock, heap);
    clock.advance(10 * minuteMs);
    heap.collections = 0;
    for (let poll = 0; poll < 100; poll++) {
      heap.busy = pattern[poll % pattern.length]!;
      clock.advance(10_000);
    }
    assert.equal(heap.collections, 0, String(pattern));
  }
});

test('processes that start together collect at different times', () => {
  const clock = new ManualClock();
  const heaps = [0, 0.3, 0.6].map((phase) => {
    const heap = heapOf(10);
    collectWhenQuiet(clock, heap, phase);
    return Object.assign(heap, { total: 80 * mebibyte });
  });
  const collected = [minuteMs, 3_000, 3_000].map((ms) => {
    clock.advance(ms);
    return heaps.filter(({ collections }) => collections > 0).length;
  });
  assert.deepEqual(collected, [1, 2, 3]);
});

test('skips a large heap, whose collection would pause the process for too long', () => {
  const clock = new ManualClock();
  const heap = heapOf(10);
  collectWhenQuiet(clock, heap);
  Object.assign(heap, { total: 900 * mebibyte, used: 500 * mebibyte });
  clock.advance(10 * minuteMs);
  assert.equal(heap.collections, 0);
});

test('ownHeap().collect() frees unreachable objects', () => {
  const heap = ownHeap();
  const count = Array.from({ length: 500_000 }, (_, i) => ({ i })).length;
  const before = heap.usedBytes();
  heap.collect();
  assert.ok(before - heap.usedBytes() > count * 8, `${before} bytes before, ${heap.usedBytes()} after`);
});

test('ownHeap().collect() releases the pages over which a few survivors are scattered', () => {
  const script = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { ownHeap } from ${JSON.stringify(import.meta.resolve('./idle-gc.ts'))};
    const oldSpace = () => getHeapSpaceStatistics().find((space) => space.space_name === 'old_space').space_size;
    globalThis.objects = Array.from({ length: 400_000 }, (_, i) => ({ i, list: [i] }));
    gc();
    gc();
    const before = oldSpace();
    objects = objects.filter(({ i }) => i % 100 === 0);
    setImmediate(() => {
      ownHeap().collect();
      console.log(oldSpace() / before);
    });`;
  const share = execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '--eval', script], { encoding: 'utf8' });
  assert.ok(Number.parseFloat(share) < 0.7, share);
});

for (const [size, liveMebibytes, isShrunk] of [
  ['usual', 40, false],
  ['large', 40, true],
  ['large', 70, false],
] as const)
  test(`a ${size} heap with ${liveMebibytes} MiB of live data is ${isShrunk ? 'shrunk' : 'only collected'}`, () => {
    const script = `
      import { ownHeap } from ${JSON.stringify(import.meta.resolve('./idle-gc.ts'))};
      globalThis.live = Array.from({ length: ${liveMebibytes} }, () => new Array(${mebibyte / 8}).fill(0.5));
      const collect = gc;
      let collections = 0;
      globalThis.gc = () => {
        collections++;
        collect();
      };
      ownHeap('${size}').collect();
      console.log(String(collections));`;
    const count = execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '--eval', script], { encoding: 'utf8' });
    assert.equal(Number(count), isShrunk ? 2 : 1);
  });

test('the total heap size includes buffers', () => {
  const heap = ownHeap();
  heap.collect();
  const before = heap.totalBytes();
  const buffer = new Uint8Array(50 * mebibyte);
  const gained = heap.totalBytes() - before;
  // Require only half of the buffer's size, because V8 may shrink its heap between the two measurements.
  assert.ok(gained > buffer.length / 2, `${gained} bytes more`);
});
