import { existsSync } from 'node:fs';
import { BlockList } from 'node:net';

/** The WireGuard tunnel between nodes. */
export const wireguard = {
  device: 'flotilla.wg',
  /** The nftables table that keeps pod traffic inside the tunnel. */
  table: 'flotilla-wireguard',
  port: 51_820,
  /** Below the minimum, Linux disables IPv6 on an interface. */
  mtuRange: { min: 1_280, max: 65_000 },
} as const;

export function hasWireguardDevice(): boolean {
  // Unlike /sys, this directory always shows the caller's network namespace.
  return existsSync(`/proc/sys/net/ipv4/conf/${wireguard.device}`);
}

/** Whether an IPv4 address is outside the private, carrier-grade NAT, loopback and link-local ranges. */
export function isPublicAddress(address: string): boolean {
  const prefixes = { '10.0.0.0': 8, '100.64.0.0': 10, '127.0.0.0': 8, '169.254.0.0': 16, '172.16.0.0': 12, '192.168.0.0': 16 };
  const ranges = new BlockList();
  for (const [network, prefix] of Object.entries(prefixes)) ranges.addSubnet(network, prefix);
  return !ranges.check(address);
}
