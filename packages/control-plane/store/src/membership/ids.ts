import { createHash } from 'node:crypto';
import { ascending, type Random, randomInt } from '@flotilla/base';

/** Formats an ID as etcd does: hexadecimal without leading zeros. */
export function formatId(id: bigint): string {
  return id.toString(16);
}

export function isId(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{1,16}$/.test(value);
}

export function parseId(text: string): bigint {
  return BigInt(`0x${text}`);
}

/** Derives a member ID. All members with the same `--initial-cluster` and token get the same ID. */
export function memberId(peerUrls: readonly string[], clusterToken: string): bigint {
  return hash([...peerUrls].sort().join(''), clusterToken);
}

export function clusterId(memberIds: readonly bigint[], clusterToken: string): bigint {
  const sorted = [...memberIds].sort(ascending);
  return hash(sorted.map(formatId).join(','), clusterToken);
}

export function randomId(random: Random): bigint {
  return (BigInt(randomInt(random, 1, 2 ** 32)) << 32n) | BigInt(randomInt(random, 0, 2 ** 32));
}

function hash(...parts: string[]): bigint {
  const digest = createHash('sha256');
  for (const part of parts) digest.update(`${part.length}:${part}`);
  const id = digest.digest().readBigUInt64BE(0);
  return id === 0n ? 1n : id;
}
