import { performance } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Cancel, Clock } from '@flotilla/base';
import { giveBackFreeMemory } from './free-memory.js';

const periodMs = 60_000;
/** Of the time, at most, in which a quiet process does something. */
const quietPart = 0.1;
/** Less than this is not worth the work. */
const gainBytesMin = 4 * 1024 * 1024;
/** A heap in which more is used would stand still for too long: some 5 ms for each 10 MiB. */
const usedBytesMax = 128 * 1024 * 1024;
/** So long V8 may take to give back what was collected: it looks at it again after a while, and once more after 100 s. */
const periodsToSettle = 3;
/** After each busy time. Caches let go of what they hold of it a few minutes later: the last time finds that. */
const collections = 2;

/** What the collector sees of the process. */
export interface HeapView {
  /** Taken from the system, with the buffers that objects hold. */
  totalBytes(): number;
  usedBytes(): number;
  /** The part of the time, since it was last asked, in which the event loop was at work. */
  busyPart(): number;
  collect(): void;
  /** Gives the system what is free already. */
  trim(): void;
}

/**
 * Collects garbage once a process has become quiet, and gives free memory back each minute that it stays so. V8 collects while new objects are
 * made, of which a quiet process makes few: what a busy hour took would stay taken.
 */
export function collectWhenQuiet(clock: Clock, heap: HeapView = ownHeap()): Cancel {
  let keptBytes = heap.totalBytes();
  let settling = 0;
  let left = 0;
  let cancel: Cancel;
  const collect = () => {
    heap.collect();
    left--;
    settling = periodsToSettle;
  };
  const look = () => {
    cancel = clock.after(periodMs, look);
    if (heap.busyPart() >= quietPart) {
      settling = 0; // what there is now says nothing of what stays
      return;
    }
    heap.trim();
    if (settling > 0) {
      if (--settling > 0) return;
      if (left > 0) collect();
      else keptBytes = heap.totalBytes();
    } else if (heap.totalBytes() > keptBytes + gainBytesMin && heap.usedBytes() < usedBytesMax) {
      left = collections;
      collect();
    }
  };
  cancel = clock.after(periodMs, look);
  return () => cancel();
}

/** That of this process. */
export function ownHeap(): HeapView {
  let last = performance.eventLoopUtilization();
  return {
    totalBytes() {
      const { total_heap_size: own, external_memory: buffers } = getHeapStatistics();
      return own + buffers;
    },
    usedBytes: () => getHeapStatistics().used_heap_size,
    busyPart() {
      const now = performance.eventLoopUtilization();
      const { utilization } = performance.eventLoopUtilization(now, last);
      last = now;
      return utilization;
    },
    collect() {
      setFlagsFromString('--expose-gc');
      (runInNewContext('gc') as () => void)(); // that is what the flag adds to new contexts
      setFlagsFromString('--no-expose-gc');
    },
    trim: () => void giveBackFreeMemory(),
  };
}
