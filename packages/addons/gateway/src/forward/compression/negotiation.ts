import type { IncomingMessage } from 'node:http';

export type Encoding = 'zstd' | 'gzip';

export const noTransform = /\bno-transform\b/i;

/** The encoding in which a request may get its response; undefined if it must get the pod's own bytes. */
export function encodingFor({
  method,
  httpVersion,
  headers,
}: Pick<IncomingMessage, 'method' | 'httpVersion' | 'headers'>): Encoding | undefined {
  // HTTP/1.0 has no chunks, so a body that breaks off would look complete.
  if (method !== 'GET' || httpVersion === '1.0') return undefined;
  // S3 clients, for example, check the length and the ETag against the stored object.
  if (headers.authorization !== undefined) return undefined;
  if (headers.range !== undefined || noTransform.test(headers['cache-control'] ?? '')) return undefined;
  return preferredEncoding(String(headers['accept-encoding'] ?? ''));
}

/** Follows the weights of RFC 9110, 12.5.3. A wildcard stands only for gzip, which every client that sends one can decode. */
function preferredEncoding(acceptEncoding: string): Encoding | undefined {
  const weights = new Map<string, number>();
  for (const item of acceptEncoding.toLowerCase().split(',')) {
    const [name = '', weight = 'q=1'] = item.split(';').map((part) => part.trim());
    weights.set(name, Number(weight.slice('q='.length)) || 0);
  }

  const zstd = weights.get('zstd') ?? 0;
  const gzip = weights.get('gzip') ?? weights.get('*') ?? 0;
  const best = Math.max(zstd, gzip);
  if (best === 0 || best < (weights.get('identity') ?? 0)) return undefined;
  return zstd === best ? 'zstd' : 'gzip';
}
