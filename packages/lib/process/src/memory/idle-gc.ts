import { performance } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import type { Cancel, Clock } from '@flotilla/base';
import { releaseFreeMemory } from './free-memory.ts';

const periodMs = 10_000;
/** No collection runs this soon after the start, when the other processes of a cluster need the CPU. */
const firstPollMs = 60_000;
/** The process counts as idle below this event loop utilization. */
const idleUtilizationMax = 0.1;
/** Above this utilization, for three polls in a row, the process is under a light load, which also grows its heap. */
const lightLoadMin = 0.005;
/** A light load has ended when the utilization has fallen by this factor. */
const lightLoadDrop = 4;
/** The minimum heap growth that justifies a collection. */
const gainBytesMin = 4 * 1024 * 1024;
/** A larger heap is not collected, because the pause takes about 5 ms per 10 MiB. */
const usedBytesMax = 128 * 1024 * 1024;
/**
 * A heap with more live data is not shrunk, because that pause takes up to 7 ms per MiB. The usual limit suits a process
 * that carries applications' traffic or Raft's heartbeats.
 */
const shrinkBytesMax = { usual: 32 * 1024 * 1024, large: 64 * 1024 * 1024 };
/**
 * The number of polls to wait after a garbage collection until V8 has released the memory. V8
 * rechecks after a short delay, and again after 100 s.
 */
const periodsToSettle = 18;
/**
 * Collections after each busy period. The second one frees the cache entries that expire a few
 * minutes later.
 */
const collections = 2;

/** The heap and event loop of a process, as `collectWhenQuiet` uses them. */
export interface HeapView {
  /** The allocated heap size, including external buffers. */
  totalBytes(): number;
  usedBytes(): number;
  /** The event loop utilization since the previous call, from 0 to 1. */
  busyPart(): number;
  /** Does nothing unless Node.js was started with `--expose-gc`, as the supervisor does. */
  collect(): void;
  /** Returns memory that is already free to the operating system. */
  trim(): void;
}

/**
 * Collects garbage when the process becomes idle, and returns free memory to the operating system
 * regularly while it stays idle. V8 collects only under allocation pressure, so an idle process
 * would otherwise keep its peak memory.
 * @param phase delays the polls by this part of their period, so that processes which start together do not pause together
 */
export function collectWhenQuiet(clock: Clock, heap: HeapView = ownHeap(), phase = 0): Cancel {
  /** The size of the idle heap. The start leaves garbage too, so its size is no baseline. */
  let keptBytes = 0;
  let settling = 0;
  let left = 0;
  let history: readonly number[] = [];
  let cancel: Cancel;

  const collect = () => {
    heap.collect();
    history = [];
    left--;
    settling = periodsToSettle;
  };

  const poll = () => {
    cancel = clock.after(periodMs, poll);
    const utilization = heap.busyPart();
    const hasLoadEnded = endsLightLoad(history, utilization);
    history = [...history.slice(-3), utilization];
    if (utilization >= idleUtilizationMax) {
      // Cancel the pending measurement of the idle heap size, so that memory use under load does not become
      // the baseline.
      settling = 0;
      return;
    }

    heap.trim();
    if (settling > 0 && !hasLoadEnded) {
      if (--settling > 0) return;
      if (left > 0) collect();
      else keptBytes = heap.totalBytes();
    } else if ((hasLoadEnded || heap.totalBytes() > keptBytes + gainBytesMin) && heap.usedBytes() < usedBytesMax) {
      left = collections;
      collect();
    }
  };

  cancel = clock.after(firstPollMs + phase * periodMs, poll);
  return () => cancel();
}

/** @param history the utilization at the previous four polls; the last is ignored, because the load may have ended within it */
function endsLightLoad(history: readonly number[], utilization: number): boolean {
  return history.length === 4 && Math.min(...history.slice(0, -1)) > Math.max(lightLoadMin, lightLoadDrop * utilization);
}

/** `large` is for a process that has about 30 MiB of live data even in a small cluster, and may pause for half a second. */
export type HeapSize = keyof typeof shrinkBytesMax;

/** Returns the `HeapView` of the current process. */
export function ownHeap(size: HeapSize = 'usual'): HeapView {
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
      globalThis.gc?.();
      if (getHeapStatistics().used_heap_size < shrinkBytesMax[size]) shrinkHeap();
    },
    trim: () => void releaseFreeMemory(),
  };
}

/** Compacts the pages that a collection left mostly empty, and releases them now instead of minutes later. */
function shrinkHeap(): void {
  globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}
