import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** An interface that can carry a virtual IP. */
export interface NetworkInterface {
  readonly name: string;
  /** This host's own address on it. */
  readonly address: string;
  readonly mac: string;
}

/** @param wanted the interface's name; undefined selects the one whose subnet contains the virtual IP */
export function findInterface(virtualIp: string, wanted: string | undefined): NetworkInterface | undefined {
  for (const [name, addresses = []] of Object.entries(networkInterfaces())) {
    for (const { address, netmask, mac, family } of addresses) {
      if (family !== 'IPv4' || address === virtualIp || netmask === '255.255.255.255') continue;
      if (wanted === undefined ? sameSubnet(address, virtualIp, netmask) : name === wanted) return { name, address, mac };
    }
  }
  return undefined;
}

function sameSubnet(a: string, b: string, netmask: string): boolean {
  const [first, second, mask] = [a, b, netmask].map((text) => text.split('.').map(Number));
  return mask?.every((bits, i) => ((first?.[i] ?? 0) & bits) === ((second?.[i] ?? 0) & bits)) === true;
}

/** @param cidr such as `10.0.0.10/32` @param options more arguments for `ip address` @throws if the kernel rejects it */
export async function addAddress({ name }: NetworkInterface, cidr: string, options: readonly string[] = []): Promise<void> {
  await run('ip', ['address', 'replace', cidr, 'dev', name, ...options]);
}

/** Succeeds if the address is already gone. */
export async function removeAddress({ name }: NetworkInterface, cidr: string): Promise<void> {
  await run('ip', ['address', 'del', cidr, 'dev', name]).catch(() => undefined);
}

/** Sends gratuitous ARP: with `arping` if it is installed, or else through the kernel, which sends it whenever a MAC address is set. */
export async function announceAddress({ name, mac }: NetworkInterface, address: string): Promise<void> {
  const arping = (process.env['PATH'] ?? '').split(':').some((directory) => existsSync(`${directory}/arping`));
  if (arping) {
    await run('arping', ['-U', '-c', '2', '-I', name, address]);
    return;
  }
  writeFileSync(`/proc/sys/net/ipv4/conf/${name}/arp_notify`, '1');
  await run('ip', ['link', 'set', 'dev', name, 'address', mac]);
}
