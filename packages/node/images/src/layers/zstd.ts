import { setImmediate } from 'node:timers/promises';
import { errorMessage } from '@flotilla/base';
import { ByteReader } from '@flotilla/system';
import { Decompress } from 'fzstd';
import { ImageError } from '../image-error.js';
import { zstdWindowBytesMax } from '../limits.js';

// The frame format is that of RFC 8878.
const frameMagic = 0xfd2f_b528;
const blockBytesMax = 128 * 1_024;
const runLengthBlock = 1;

export function isZstd(head: Buffer): boolean {
  return head.length >= 4 && (head.readUInt32LE() === frameMagic || isSkippable(head.readUInt32LE()));
}

function isSkippable(magic: number): boolean {
  return magic >>> 4 === 0x184_d2a5;
}

/**
 * Decompresses a zstd stream, with memory use bounded by the window size. The decoder is fed one block at a
 * time, because it expands all input at once and four bytes can yield 128 KiB. Node.js's own decoder is not
 * used: version 20 lacks it, and in later versions it stops after the first frame and accepts truncated
 * input.
 */
export async function* decompressZstd(source: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  const input = new ByteReader(source, () => damaged('unexpected EOF'));
  try {
    while (!(await input.isAtEnd())) {
      const magic = await input.read(4);
      if (magic.readUInt32LE() === frameMagic) yield* decompressFrame(magic, input);
      else if (isSkippable(magic.readUInt32LE())) await input.skip((await input.read(4)).readUInt32LE());
      else throw damaged('invalid frame header');
    }
  } finally {
    await input.close();
  }
}

async function* decompressFrame(magic: Buffer, input: ByteReader): AsyncIterable<Buffer> {
  const { bytes: header, hasChecksum } = await readFrameHeader(input);
  const output: Buffer[] = [];
  const decoder = new Decompress((data) => output.push(Buffer.from(data.buffer, data.byteOffset, data.byteLength)));
  let prefix = [magic, header];
  for (let isLast = false; !isLast; prefix = []) {
    const blockHeader = await input.read(3);
    const fields = blockHeader.readUIntLE(0, 3);
    const size = fields >>> 3;
    if (size > blockBytesMax) throw damaged('invalid block size');
    isLast = (fields & 1) === 1;
    const storedBytes = ((fields >>> 1) & 3) === runLengthBlock ? 1 : size;
    const content = await input.read(storedBytes + (isLast && hasChecksum ? 4 : 0));
    try {
      decoder.push(Buffer.concat([...prefix, blockHeader, content]), isLast);
    } catch (error) {
      throw damaged(errorMessage(error));
    }
    yield* output.splice(0).filter((data) => data.length > 0);
    await setImmediate(); // Yield to the event loop, because one input chunk can hold thousands of blocks.
  }
}

/**
 * Reads the zstd frame header that follows the magic number.
 * @throws ImageError if the frame needs too much memory
 */
async function readFrameHeader(input: ByteReader): Promise<{ readonly bytes: Buffer; readonly hasChecksum: boolean }> {
  const descriptor = await input.read(1);
  const flags = descriptor.readUInt8();
  const isSingleSegment = (flags & 0x20) !== 0;
  const window = await input.read(isSingleSegment ? 0 : 1);
  const dictionaryId = await input.read([0, 1, 2, 4][flags & 3] ?? 0);
  const contentSize = await input.read([isSingleSegment ? 1 : 0, 2, 4, 8][flags >>> 6] ?? 0);
  // In a single-segment frame, the window size equals the content size.
  const windowBytes = isSingleSegment
    ? contentSize.reduceRight((sum, byte) => sum * 256 + byte, 0)
    : 2 ** (10 + (window.readUInt8() >>> 3)) * (1 + (window.readUInt8() & 7) / 8);
  if (windowBytes > zstdWindowBytesMax) {
    const problem = `zstd: the window of ${windowBytes} bytes exceeds the limit of ${zstdWindowBytesMax}`;
    throw new ImageError('InvalidArgument', `${problem}; compress the layer with --long=27 or less`);
  }
  return { bytes: Buffer.concat([descriptor, window, dictionaryId, contentSize]), hasChecksum: (flags & 4) !== 0 };
}

function damaged(why: string): ImageError {
  return new ImageError('DataLoss', `zstd: ${why}`);
}
