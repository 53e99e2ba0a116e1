import { promises as dns, type LookupAddress, type LookupOptions } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { readIfPossible } from './read-file.js';

/** How long a lookup waits for its turn before it also tries without the system's resolver. */
const turnWaitMs = 250;
const directQuery = { timeout: 2_000, tries: 2 };

/** The state is the process's, as libuv's thread pool is. */
const pending = new Map<string, Promise<LookupAddress[]>>();
let lastTurn: Promise<unknown> = Promise.resolve();

/**
 * Like `dns.lookup` with `all`, but a name whose DNS server does not respond delays no other name.
 *
 * getaddrinfo(3) cannot be cancelled, and libuv gives it only two threads, so two such lookups would stop all others. These lookups take
 * turns on one thread, which leaves the other to libraries. One that has to wait also tries the hosts file and the DNS servers directly.
 * That may miss a search domain or another source of nsswitch.conf, so only a positive result counts.
 * @throws the error of `dns.lookup`
 */
export function lookupHost(name: string, options: LookupOptions = {}): Promise<LookupAddress[]> {
  const key = JSON.stringify([name, options.family, options.hints]);
  const result = pending.get(key) ?? lookupInTurn(name, options).finally(() => pending.delete(key));
  pending.set(key, result);
  return result;
}

/** `lookupHost` as the `lookup` option of a socket. */
export const socketLookup: LookupFunction = (name, options, done) => {
  lookupHost(name, options).then(
    (found) => (options.all === true ? done(null, found) : done(null, found[0]?.address ?? '', found[0]?.family)),
    (error: Error) => done(error, []),
  );
};

function lookupInTurn(name: string, options: LookupOptions): Promise<LookupAddress[]> {
  return new Promise((resolve, reject) => {
    let isAnswered = false;
    const timer = setTimeout(async () => {
      const found = await lookupDirectly(name, options);
      isAnswered = found.length > 0;
      if (isAnswered) resolve(found);
    }, turnWaitMs);

    lastTurn = lastTurn
      .then(async () => {
        clearTimeout(timer);
        if (!isAnswered) resolve(await dns.lookup(name, { ...options, all: true }));
      })
      .catch(reject);
  });
}

/** Needs no thread, and never rejects. IPv4 comes first, because the host may have no IPv6 route. */
async function lookupDirectly(name: string, { family }: LookupOptions): Promise<LookupAddress[]> {
  const listed = listedInHostsFile(name);
  // A name without a dot is meant for the search domains.
  const addresses = listed.length > 0 || !name.includes('.') ? listed : await queryServers(name);
  const wanted = Number(String(family ?? 0).replace('IPv', ''));
  return addresses
    .map((address) => ({ address, family: isIP(address) }))
    .filter((found) => wanted === 0 || found.family === wanted)
    .sort((a, b) => a.family - b.family);
}

function listedInHostsFile(name: string): readonly string[] {
  return (readIfPossible('/etc/hosts') ?? '').split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    return isIP(address) !== 0 && names.includes(name.toLowerCase()) ? [address] : [];
  });
}

async function queryServers(name: string): Promise<readonly string[]> {
  try {
    const resolver = new dns.Resolver(directQuery); // A new one reads the current resolv.conf.
    const results = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
    return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  } catch {
    return []; // The system's resolver gives the result, or the error.
  }
}
