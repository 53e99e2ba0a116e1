export interface Weighted<T> {
  readonly item: T;
  readonly weight: number;
}

/** Steps of this part of a circle fall evenly on it, however many there have been. */
const goldenPart = (Math.sqrt(5) - 1) / 2;

/** Gives out the items in proportion to their weights, well mixed. @returns undefined each time when all weights are 0 */
export function weightedChoice<T>(items: readonly Weighted<T>[]): () => T | undefined {
  const [only] = items;
  if (items.length === 1 && only !== undefined && only.weight > 0) return () => only.item;
  const total = items.reduce((sum, { weight }) => sum + weight, 0);
  let at = 0;
  return () => {
    at = (at + goldenPart) % 1;
    let rest = at * total;
    return items.find(({ weight }) => {
      rest -= weight;
      return rest < 0;
    })?.item;
  };
}
