import { addressAt, assert, inRange, ipv4Number, ipv4Range } from '@flotilla/base';
import { RuntimeError } from '../runtime.js';

/**
 * The next free pod address. Goes round the range rather than taking the lowest, so that a released address rests before
 * somebody else gets it and proxies have time to forget it. The first two addresses (network, node) and the last (broadcast) are never given out.
 * @param last the address given out most recently, if any
 * @throws RuntimeError when the range is used up
 */
export function nextAddress(cidr: string, used: ReadonlySet<string>, last: string | undefined): string {
  const range = ipv4Range(cidr);
  const count = range.size - 3;
  assert(count > 0, `pod CIDR ${cidr} has room for at least one pod`);
  const before = last === undefined || !inRange(range, last) ? 1 : ipv4Number(last) - range.first;
  for (let i = 0; i < count; i++) {
    const address = addressAt(range, 2 + ((Math.max(before, 1) - 1 + i) % count));
    if (!used.has(address)) return address;
  }
  throw new RuntimeError(`no IP addresses available in the pod CIDR ${cidr}`);
}
