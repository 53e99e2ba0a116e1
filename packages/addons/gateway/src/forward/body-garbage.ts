import { bodyGarbageBytes } from '../limits.ts';

let uncollectedBytes = 0;

/**
 * Call it for each chunk of a body. Node.js reads each into a new buffer outside the heap, so a large transfer hardly fills the young
 * generation. V8 would let the dead buffers pile up, and then collect the whole heap, although a minor collection frees them.
 * This does nothing unless Node.js was started with `--expose-gc`, as the supervisor does.
 */
export function countBodyGarbage(bytes: number): void {
  uncollectedBytes += bytes;
  if (uncollectedBytes < bodyGarbageBytes) return;
  uncollectedBytes = 0;
  globalThis.gc?.({ type: 'minor' });
}
