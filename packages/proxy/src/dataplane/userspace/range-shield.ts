import { canaryChain } from '@flotilla/process';

export const shieldTable = 'flotilla-relay';

/**
 * Userspace mode makes the Service CIDR local, so hostPort rules, which match every local address, would capture Services on the same port.
 * Only the first NAT decision for a connection counts: this table makes an earlier one that changes nothing.
 */
export function renderShieldTable(serviceRange: string): string {
  const chains = ['prerouting', 'output'].map(
    (hook) => `chain ${hook} { type nat hook ${hook} priority -105; ip daddr ${serviceRange} dnat to ip daddr; }`,
  );
  return [`table ip ${shieldTable} {`, canaryChain, ...chains, '}'].join('\n');
}
