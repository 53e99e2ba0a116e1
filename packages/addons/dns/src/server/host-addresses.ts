import { networkInterfaces } from 'node:os';

export function hostAddresses(): readonly string[] {
  // A link-local IPv6 address cannot be bound without its interface.
  return Object.values(networkInterfaces()).flatMap((entries = []) =>
    entries.flatMap(({ address, scopeid }) => (scopeid ? [] : address)),
  );
}
