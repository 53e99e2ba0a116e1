import { createHash } from 'node:crypto';

/**
 * Shuffle sharding: deals a flow a deterministic hand of queues. There are so many possible hands
 * that a flow which fills its own queues rarely fills all of another's.
 * @returns distinct queue indexes below `queues`
 */
export function dealHand(flow: string, queues: number, handSize: number): readonly number[] {
  let hash = createHash('sha256').update(flow).digest().readBigUInt64LE();
  const hand: number[] = [];
  for (let dealt = 0; dealt < handSize && dealt < queues; dealt++) {
    const left = BigInt(queues - dealt);
    let card = Number(hash % left);
    hash /= left;
    // `card` is an index among the queues not chosen yet. Convert it to a queue index by skipping the chosen
    // ones in ascending order.
    for (const taken of [...hand].sort((a, b) => a - b)) if (card >= taken) card += 1;
    hand.push(card);
  }
  return hand;
}
