import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { Readable } from 'node:stream';
import type { BlobNode, RegistryStorage } from './cluster-storage.js';
import { RegistryError } from './registry-error.js';

export interface RegistryRequest {
  readonly message: IncomingMessage;
  /** The request's body. Leaving it unread keeps the connection open for the response. */
  readonly body: AsyncIterable<Buffer>;
  readonly query: URLSearchParams;
  /** The repository's path, such as `team/app`. */
  readonly name: string;
  /** The repository as pods name it, such as `localhost:5001/team/app`. */
  readonly repository: string;
  /** The last part of the path: a tag, a digest or an upload's ID. */
  readonly reference: string;
  readonly storage: RegistryStorage;
}

export interface RegistryResponse {
  readonly status: number;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Buffer | Readable;
}

export function checkedDigest(text: string | null): string {
  if (text !== null && /^sha256:[0-9a-f]{64}$/.test(text)) return text;
  throw new RegistryError(400, 'DIGEST_INVALID', 'want a digest of the form sha256:HEX');
}

/** Finds a node that has a blob. */
export async function findBlob(storage: RegistryStorage, digest: string): Promise<{ node: BlobNode; size: number } | undefined> {
  for (const node of await storage.nodes()) {
    // Another node may have what a failing one has.
    const size = (await node.sizes([digest]).catch(() => undefined))?.[digest];
    if (size !== undefined) return { node, size };
  }
  return undefined;
}
