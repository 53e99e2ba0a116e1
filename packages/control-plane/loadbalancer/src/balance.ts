import { ConfigError } from '@flotilla/process';

/** The load balancing algorithms, under HAProxy's names. */
export const balances = ['roundrobin', 'static-rr', 'leastconn', 'source', 'first'] as const;
export type Balance = (typeof balances)[number];

/**
 * Parses the name of a load balancing algorithm.
 * @throws ConfigError naming the flag or line
 */
export function readBalance(where: string, text: string): Balance {
  const found = balances.find((one) => one === text);
  if (found === undefined)
    throw new ConfigError(`${where}: want ${balances.slice(0, -1).join(', ')} or ${balances.at(-1)}, not "${text}"`);
  return found;
}
