import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { ImageError } from '../image-error.js';
import { decompressZstd, isZstd } from './zstd.js';

/** Detects compression by magic bytes, since media types are often wrong or missing. */
export async function* decompress(source: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  const chunks = source[Symbol.asyncIterator]();
  let head: Buffer = Buffer.alloc(0);
  let ended = false;
  while (head.length < 4 && !ended) {
    const next = await chunks.next();
    if (next.done === true) ended = true;
    else head = head.length === 0 ? next.value : Buffer.concat([head, next.value]);
  }
  const whole = resume(head, chunks);
  if (isGzip(head)) yield* gunzip(whole);
  else yield* isZstd(head) ? decompressZstd(whole) : whole;
}

export function isGzip(head: Buffer): boolean {
  return head[0] === 0x1f && head[1] === 0x8b;
}

async function* gunzip(source: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  const codec = createGunzip();
  const fed = pipeline(source, codec);
  fed.catch(() => {}); // Ignored, because reading `codec` throws the same error.
  try {
    for await (const chunk of codec) yield chunk as Buffer; // The cast is safe, because zlib yields only Buffers.
    await fed;
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (String(code).startsWith('Z_')) throw new ImageError('DataLoss', `gzip: ${message}`);
    // These codes mean that data follows the gzip stream. Reject it, because the source's digest is verified
    // only if it is read to the end.
    throw ['ABORT_ERR', 'ERR_STREAM_PREMATURE_CLOSE'].includes(code) ? new ImageError('DataLoss', 'gzip: invalid header') : error;
  }
}

async function* resume(head: Buffer, rest: AsyncIterator<Buffer>): AsyncIterable<Buffer> {
  try {
    if (head.length > 0) yield head;
    for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value;
  } finally {
    await rest.return?.();
  }
}
