import { Slabs } from '@flotilla/process';

/**
 * Entries of the log stay in memory by the thousand, and go in the order in which they came. In slabs of their own they take a third of
 * what they would in Node.js' pool, where each keeps much that lived shorter.
 */
export const logSlabs = new Slabs();
