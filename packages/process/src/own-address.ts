import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

interface Address {
  readonly address: string;
  readonly family: string;
  readonly internal: boolean;
}

export interface NetworkFacts {
  /** As `/proc/net/route` lists them. */
  readonly routes: string;
  readonly interfaces: Readonly<Record<string, readonly Address[] | undefined>>;
}

export function readNetworkFacts(): NetworkFacts {
  let routes = '';
  try {
    routes = readFileSync('/proc/net/route', 'utf8');
  } catch {
    // no Linux: the first address will do
  }
  return { routes, interfaces: networkInterfaces() };
}

/** The address that others reach this machine at: that of the interface with the default route, or else the first. IPv4. */
export function ownAddress({ routes, interfaces }: NetworkFacts): string | undefined {
  const defaults = routes
    .split('\n')
    .slice(1)
    .map((line) => line.split(/\s+/))
    .filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000')
    .sort((a, b) => Number(a[6]) - Number(b[6]))
    .map(([name = '']) => name);
  const usable = (name: string) =>
    interfaces[name]?.find(({ address, family, internal }) => family === 'IPv4' && !internal && !address.startsWith('169.254.'))
      ?.address;
  return [...defaults, ...Object.keys(interfaces)].map(usable).find((address) => address !== undefined);
}
