/** The concurrency limits of one priority level, in seats. */
export interface SeatBounds {
  readonly nominal: number;
  /** The nominal seats minus the lendable ones. */
  readonly min: number;
  /** The nominal seats plus the borrowing limit. */
  readonly max: number;
}

export interface Shares {
  readonly nominalConcurrencyShares: number;
  readonly lendablePercent: number;
  /** The most seats that the priority level may borrow, as a percentage of its nominal seats. Undefined means no limit. */
  readonly borrowingLimitPercent: number | undefined;
}

/**
 * Divides the server's seats among the levels by their shares. Lending and borrowing limits are
 * percentages of a level's nominal seats (KEP-1040).
 */
export function seatBounds(total: number, levels: readonly Shares[]): readonly SeatBounds[] {
  const sum = levels.reduce((shares, level) => shares + level.nominalConcurrencyShares, 0);
  return levels.map(({ nominalConcurrencyShares, lendablePercent, borrowingLimitPercent }) => {
    const nominal = sum === 0 ? 0 : Math.ceil((total * nominalConcurrencyShares) / sum);
    const lendable = Math.round((nominal * lendablePercent) / 100);
    const borrowed = borrowingLimitPercent === undefined ? total : Math.round((nominal * borrowingLimitPercent) / 100);
    return { nominal, min: nominal - lendable, max: Math.min(nominal + borrowed, Math.max(total, nominal)) };
  });
}

/**
 * Allocates seats in proportion to each level's recent demand, within its bounds. If there are too
 * few, all levels get the same fraction of their demand.
 */
export function allocateSeats(total: number, levels: readonly (SeatBounds & { readonly demand: number })[]): readonly number[] {
  const at = (fraction: number) =>
    levels.map(({ min, max, demand }) => Math.min(max, Math.max(min, fraction * Math.max(demand, min))));
  const sum = (seats: readonly number[]) => seats.reduce((all, one) => all + one, 0);
  let low = 0;
  let high = 1;
  while (sum(at(high)) < total && high < total) high *= 2;
  // Binary search for the largest fraction of the levels' demand that the server's seats can satisfy. Forty
  // steps leave an error below a millionth of a seat.
  for (let i = 0; i < 40; i++) {
    const middle = (low + high) / 2;
    if (sum(at(middle)) <= total) low = middle;
    else high = middle;
  }
  return at(low).map((seats) => Math.round(seats));
}
