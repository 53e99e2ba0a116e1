import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const settings = '/proc/sys/net/ipv6/conf';
/** Entries that are no interface, and interfaces behind which there are containers, not routers. */
const withoutRouters = /^(?:all|default|lo)$|^(?:pod|veth|cni|docker|flotilla)/;

/**
 * Enables IPv6 forwarding. A forwarding host ignores router advertisements and drops the default route that it has from them, except
 * where `accept_ra` is 2. So the interfaces that accept them now get that value first.
 */
export function enableIpv6Forwarding(): void {
  const read = (name: string, key: string) => readFileSync(join(settings, name, key), 'utf8').trim();
  if (read('all', 'forwarding') !== '0') return;
  for (const name of readdirSync(settings))
    if (!withoutRouters.test(name) && read(name, 'accept_ra') === '1' && read(name, 'forwarding') === '0')
      writeFileSync(join(settings, name, 'accept_ra'), '2');
  writeFileSync(join(settings, 'all', 'forwarding'), '1');
}
