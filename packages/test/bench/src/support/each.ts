/** Calls `run` with 0 to `count - 1`, a bounded number at a time. */
export async function each(count: number, run: (index: number) => Promise<unknown>, concurrency = 64): Promise<void> {
  let next = 0;
  const worker = async () => {
    while (next < count) await run(next++);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
}
