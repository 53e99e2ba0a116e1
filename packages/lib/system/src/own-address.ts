import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

interface Address {
  readonly address: string;
  readonly family: string;
  readonly internal: boolean;
  readonly cidr?: string | null;
}

export interface NetworkInfo {
  /** The contents of `/proc/net/route`. */
  readonly routes: string;
  readonly interfaces: Readonly<Record<string, readonly Address[] | undefined>>;
}

export function readNetworkInfo(): NetworkInfo {
  let routes = '';
  try {
    routes = readFileSync('/proc/net/route', 'utf8');
  } catch {
    // Not Linux: fall back to the first address.
  }
  return { routes, interfaces: networkInterfaces() };
}

/**
 * Returns this machine's IPv4 address on the interface with the default route, or else its first
 * usable address.
 */
export function primaryAddress({ routes, interfaces }: NetworkInfo): string | undefined {
  const defaults = defaultInterfaces(routes);
  const usable = (name: string) =>
    interfaces[name]?.find(({ address, family, internal }) => family === 'IPv4' && !internal && !address.startsWith('169.254.'))
      ?.address;
  return [...defaults, ...Object.keys(interfaces)].map(usable).find((address) => address !== undefined);
}

/**
 * The interfaces that have a default route, the preferred one first.
 * @param routes the contents of `/proc/net/route`
 */
export function defaultInterfaces(routes: string): readonly string[] {
  return routes
    .split('\n')
    .slice(1)
    .map((line) => line.split(/\s+/))
    .filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000')
    .sort((a, b) => Number(a[6]) - Number(b[6]))
    .map(([name = '']) => name);
}
