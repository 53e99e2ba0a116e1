import type { Node } from '@flotilla/api';
import type { Asked } from './signer-rules.js';

/** What a node might pretend to be if it could have certificates for any name. */
export interface Neighbours {
  readonly nodes: readonly Node[];
  /** Where API servers are reached. */
  readonly apiAddresses: readonly string[];
}

/**
 * Whether a kubelet asks for a certificate to serve with for itself alone: its node's name, and addresses that its Node has and nobody else in the
 * cluster. Nodes say themselves which addresses they have, so the Node alone proves nothing.
 * @returns what is wrong; undefined when nothing is
 */
export function foreignName({ commonName, dnsNames, addresses }: Asked, { nodes, apiAddresses }: Neighbours): string | undefined {
  const name = commonName.replace(/^system:node:/, '');
  const own = nodes.find(({ metadata }) => metadata.name === name);
  if (own === undefined) return `node "${name}" does not exist`;
  const strange = dnsNames.find((asked) => asked !== name);
  if (strange !== undefined) return `"${strange}" is not the name of the node "${name}"`;
  const others = new Set([
    ...nodes.filter((node) => node !== own).flatMap(addressesOf),
    // A control plane's node has the address of its API server. Its certificates are made there, not asked for.
    ...apiAddresses,
  ]);
  const addressesOfOwn = addressesOf(own);
  const foreign = addresses.find(
    (address) => !addressesOfOwn.includes(address) || others.has(address) || /^(127\.|::1$)/.test(address),
  );
  return foreign === undefined ? undefined : `${foreign} is not an exclusive address of the node "${name}"`;
}

function addressesOf({ status }: Node): readonly string[] {
  return status?.addresses?.map(({ address }) => address) ?? [];
}
