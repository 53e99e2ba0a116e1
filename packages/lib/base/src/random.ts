/** The only source of randomness for deterministic core logic. */
export interface Random {
  /** A float in [0, 1). */
  next(): number;
}

/** An integer in [from, to). */
export function randomInt(random: Random, from: number, to: number): number {
  return from + Math.floor(random.next() * (to - from));
}

/** Returns a random element of a non-empty list. */
export function pick<T>(random: Random, items: readonly T[]): T {
  const item = items[randomInt(random, 0, items.length)];
  if (item === undefined) throw new RangeError('pick: the list is empty');
  return item;
}

/**
 * A small, fast generator (mulberry32): the same seed yields the same sequence on every machine.
 * Not for secrets.
 */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return {
    next() {
      state = (state + 0x6d2b79f5) >>> 0;
      let t = state;
      t = Math.imul(t ^ (t >>> 15), t | 1);
      t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
      return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
    },
  };
}

const suffixAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

/** A name suffix without vowels or look-alikes, as `generateName` appends: `randomSuffix(r, 5)` → `x7k2p`. */
export function randomSuffix(random: Random, length: number): string {
  let suffix = '';
  for (let i = 0; i < length; i++) suffix += suffixAlphabet.charAt(randomInt(random, 0, suffixAlphabet.length));
  return suffix;
}

/** Returns the items in random order. */
export function shuffled<T>(items: readonly T[], random: Random): readonly T[] {
  if (items.length < 2) return items;
  const order = [...items];
  for (let left = order.length - 1; left > 0; left--) {
    const other = randomInt(random, 0, left + 1);
    [order[left], order[other]] = [order[other] as T, order[left] as T]; // safe casts: both indexes are in range
  }
  return order;
}

/** A version 4 UUID (RFC 9562). */
export function randomUuid(random: Random): string {
  const hex = Array.from({ length: 4 }, () =>
    randomInt(random, 0, 2 ** 32)
      .toString(16)
      .padStart(8, '0'),
  ).join('');
  const variant = (8 | (Number.parseInt(hex.charAt(16), 16) & 3)).toString(16);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
}
