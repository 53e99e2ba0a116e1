/** Bounds the requests that a command has in flight. */
const batchSize = 16;

/** Maps a few items at a time, and keeps their order. */
export async function inBatches<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += batchSize)
    results.push(...(await Promise.all(items.slice(start, start + batchSize).map(map))));
  return results;
}
