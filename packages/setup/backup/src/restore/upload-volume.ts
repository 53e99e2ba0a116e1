import { createReadStream } from 'node:fs';
import type { RestoredVolume } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import { kubeletPath } from '../access/nodes.js';
import { uploadChunkBytes } from '../limits.js';
import { printable, type Reporter, reportBytes } from '../reporter.js';

interface Upload {
  readonly node: string;
  readonly name: string;
  readonly file: string;
  readonly sha256: string;
  /** For a part of an incremental copy. */
  readonly part?: 'base' | 'rest' | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Creates a volume's directory on a node from an extracted section. Idempotent.
 */
export async function uploadVolume(
  client: ApiClient,
  { node, name, file, sha256, part, signal }: Upload,
  reporter: Reporter,
): Promise<Required<RestoredVolume>> {
  const post = (step: string, body: unknown, contentType = 'application/json') =>
    client.request<Partial<RestoredVolume>>({
      method: 'POST',
      path: kubeletPath(node, part === 'base' ? 'volumeBases' : 'volumeRestores', name, step),
      body,
      contentType,
      ...(signal !== undefined && { signal }),
    });
  let response = await post('begin', { sha256, ...(part === 'rest' && { isIncremental: true }) });
  if (response.path === undefined) {
    const chunks = createReadStream(file, { highWaterMark: uploadChunkBytes });
    for await (const chunk of reportBytes(chunks, `Copying volume ${name} to ${node}`, reporter))
      await post('append', chunk, 'application/octet-stream');
  }
  while (response.path === undefined) response = await post('commit', {});
  return { path: response.path, changes: (response.changes ?? []).map(printable) };
}
