import { Slabs } from '@flotilla/system';

/**
 * A dedicated allocator for the thousands of in-memory log entries, which are freed in FIFO order. They take
 * a third of the memory that they would in Node.js's buffer pool, where each entry pins a slab of short-lived
 * buffers.
 */
export const logSlabs = new Slabs();
