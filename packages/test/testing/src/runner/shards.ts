import type { Batch } from './batches.js';

export interface Shard {
  /** From 1 to `count`. */
  readonly index: number;
  readonly count: number;
}

/** @returns undefined unless the text is like `2/4` */
export function parseShard(text: string): Shard | undefined {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  return index >= 1 && index <= count ? { index, count } : undefined;
}

/**
 * Deals the batches out to the shards in turn, continuing from one list to the next. Each list starts with its longest batches, so
 * those go to different shards. A batch stays whole, because its files may share a cluster.
 * @returns this shard's part of each list
 */
export function dealBatches(lists: readonly (readonly Batch[])[], { index, count }: Shard): Batch[][] {
  let dealt = 0;
  return lists.map((batches) => batches.filter(() => dealt++ % count === index - 1));
}
