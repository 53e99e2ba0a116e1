import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreCodes, isInCidr } from '@flotilla/base';
import type { StateDir } from '@flotilla/cluster';
import { type NetworkInfo, writeFileAtomic } from '@flotilla/system';

/** The interface on which a machine last had its address. */
export interface OwnInterface {
  readonly name: string;
  readonly address: string;
  /** Whether the address was a /32, as on some clouds. Elsewhere, a /32 is a virtual IP. */
  readonly isSingle: boolean;
  /** The addresses that the interface had beside it, which may come up earlier. */
  readonly others: readonly string[];
}

const pathOf = ({ root }: StateDir) => join(root, 'interface.json');

/** Node.js lists an address with a label such as `eth0:1` under that label. */
function addressesOn(name: string, { interfaces }: NetworkInfo) {
  return Object.entries(interfaces)
    .flatMap(([label, list = []]) => (label.replace(/:.*/, '') === name ? list : []))
    .filter(({ family, address }) => family === 'IPv4' && !address.startsWith('169.254.'));
}

export function observeInterface(address: string, facts: NetworkInfo): OwnInterface | undefined {
  for (const name of Object.keys(facts.interfaces).map((label) => label.replace(/:.*/, ''))) {
    const all = addressesOn(name, facts);
    const own = all.find((entry) => entry.address === address);
    const others = all.filter((entry) => entry !== own).map((entry) => entry.address);
    if (own !== undefined) return { name, address, isSingle: own.cidr?.endsWith('/32') === true, others };
  }
  return undefined;
}

/**
 * The address that has replaced a machine's own on its interface.
 * @param staysInSubnet a store member does, so that it never moves to a network that its peers may not reach
 */
export function replacementOn(
  own: OwnInterface,
  facts: NetworkInfo,
  staysInSubnet: boolean,
  virtualIp?: string,
): string | undefined {
  return addressesOn(own.name, facts).find(
    ({ address, cidr, internal }) =>
      !internal &&
      address !== virtualIp &&
      !own.others.includes(address) &&
      (own.isSingle || cidr?.endsWith('/32') !== true) &&
      (!staysInSubnet || isInCidr(own.address, cidr ?? '')),
  )?.address;
}

export function saveInterface(state: StateDir, own: OwnInterface): void {
  const text = JSON.stringify(own);
  if (text !== JSON.stringify(loadInterface(state, own.address))) writeFileAtomic(pathOf(state), text, { mode: 0o600 });
}

/** @returns undefined if the machine has not run with that address under this release, or the file is damaged */
export function loadInterface(state: StateDir, address: string): OwnInterface | undefined {
  try {
    const own: OwnInterface | null = JSON.parse(readFileSync(pathOf(state), 'utf8'));
    return own?.address === address && Array.isArray(own.others) ? own : undefined;
  } catch (error) {
    return error instanceof SyntaxError ? undefined : ignoreCodes('ENOENT', 'EACCES')(error);
  }
}
