/** What the URLs of a release still need before visitors reach them. */

import { lookup } from 'node:dns/promises';
import { addressOfHost, type KubernetesObject, urlRequirement } from '@flotilla/api';
import { ignoreCodes, parseIp, urlHost } from '@flotilla/base';
import { listAt, textAt } from '@flotilla/records';
import type { Entrance, SiteAddress } from './addresses.ts';

/** @returns no address if the name has none; undefined if the resolver could not tell */
function resolveName(name: string): Promise<readonly string[] | undefined> {
  return lookup(name, { all: true })
    .then((found) => found.map(({ address }) => address))
    .catch((error: unknown) => ignoreCodes('ENOTFOUND')(error) ?? [])
    .catch(() => undefined);
}

/** The URL, and in parentheses what it still needs. */
export async function withRequirement(
  { url, address, alternatives = [] }: SiteAddress,
  { kind }: Entrance,
  resolve = resolveName,
): Promise<string> {
  const addresses = [address, ...alternatives];
  const requirement = urlRequirement(url, addresses);
  if (requirement === undefined) return url;

  const host = urlHost(new URL(url));
  const isPublicName = kind === 'machines' && parseIp(host) === undefined && !/(^|\.)localhost$/.test(host);
  if (!isPublicName) return `${url} (${requirement})`;

  // The cluster may not know the address that visitors use, so this asks for no particular record.
  const resolved = await resolve(host);
  if (resolved === undefined || resolved.some((one) => addresses.includes(one))) return url;
  if (resolved.length === 0) return `${url} (the name does not resolve yet; it needs a DNS record that leads to ${address})`;
  return `${url} (the name resolves to ${resolved[0]}, which must lead to ${address})`;
}

export function olderGatewayWarnings(entry: KubernetesObject, { olderNodes = [] }: Entrance): readonly string[] {
  if (olderNodes.length === 0) return [];
  return listAt(entry, 'spec', 'rules')
    .flatMap((rule) => addressOfHost(textAt(rule, 'host') ?? '') ?? [])
    .map(
      (address) =>
        `a gateway of Flotilla 0.10 does not serve the site at ${address}. Upgrade these nodes: ${olderNodes.join(', ')}`,
    );
}
