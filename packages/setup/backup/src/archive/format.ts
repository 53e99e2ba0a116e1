import type { BackupVolume } from '@flotilla/api';

/** The version of the backup archive format, which this package's README describes. */
export const formatVersion = 1;
export const blockBytes = 512;

export const sections = {
  manifest: 'manifest.json',
  keys: 'keys.json',
  store: 'store.jsonl',
  objects: 'objects.jsonl',
  index: 'index.json',
  volume: (position: number) => `volume-${position}.tar`,
} as const;

export interface SavedVolume extends BackupVolume {
  readonly node: string;
  readonly section: string;
}

interface SavedNode {
  readonly name: string;
  /** The keys of the node's `NoSchedule` and `NoExecute` taints. */
  readonly taints: readonly string[];
}

export interface Manifest {
  readonly version: number;
  readonly createdAt: string;
  /** The UID of the Namespace `kube-system`. */
  readonly clusterId: string;
  readonly serviceCidr: string;
  readonly encryptedAtRest: boolean;
  readonly namespaces: readonly string[];
  readonly nodes: readonly SavedNode[];
  readonly volumes: readonly SavedVolume[];
  /** Warnings about data that the backup omits. */
  readonly warnings: readonly string[];
}

export interface SectionSummary {
  readonly bytes: number;
  readonly sha256: string;
}

export type Index = Record<string, SectionSummary>;

export interface Contents {
  readonly manifest: Manifest;
  readonly index: Index;
  /** The SHA-256 of the index, which identifies the whole backup. */
  readonly digest: string;
}

/**
 * The ustar header of a section's part. It depends only on the arguments, so a reader can verify
 * every byte of it, which a general tar parser does not.
 */
export function partHeader(section: string, part: number, bytes: number): Buffer {
  const header = Buffer.alloc(blockBytes);
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, '0')}\0`;
  header.write(`${section}.${String(part).padStart(6, '0')}`);
  // Mode, owner, group, size, time, a blank checksum, and the type of a regular file.
  header.write([octal(0o600, 7), octal(0, 7), octal(0, 7), octal(bytes, 11), octal(0, 11), ' '.repeat(8), '0'].join(''), 100);
  header.write('ustar\x0000', 257);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(octal(checksum, 6), 148);
  return header;
}

export function sizeInHeader(header: Buffer): number {
  return Number.parseInt(header.toString('latin1', 124, 135), 8);
}

export function paddingAfter(bytes: number): Buffer {
  return Buffer.alloc((blockBytes - (bytes % blockBytes)) % blockBytes);
}

export const endOfArchive = Buffer.alloc(2 * blockBytes);
