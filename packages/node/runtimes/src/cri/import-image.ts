import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { errorMessage, hasCode } from '@flotilla/base';
import {
  type BlobImage,
  type DiskUse,
  decompress,
  imageArchive,
  inSteps,
  type LocalImage,
  parseReference,
  type RequireRoom,
  unpackedSize,
} from '@flotilla/images';
import { requireStdio } from '@flotilla/system';
import { runBounded } from '../bounded-program.js';
import { RuntimeError } from '../runtime.js';

const listTimeoutMs = 60_000;

function ctrFlags(endpoint: string): readonly string[] {
  return ['--address', endpoint.replace(/^unix:\/\//, ''), '--namespace', 'k8s.io'];
}

function cannotRunCtr(error: unknown): RuntimeError {
  return new RuntimeError(`cannot run ctr: ${errorMessage(error)}; put containerd's ctr on PATH`);
}

/**
 * Imports an image archive into containerd with `ctr`, because CRI has no call for that.
 * @returns what `ctr` printed
 * @throws RuntimeError
 */
async function importArchive(endpoint: string, archive: AsyncIterable<Buffer>, flags: readonly string[] = []): Promise<string> {
  const ctr = requireStdio(spawn('ctr', [...ctrFlags(endpoint), 'images', 'import', ...flags, '-']));
  const exited = new Promise<number | null>((resolve, reject) => {
    ctr.once('error', (error) => reject(cannotRunCtr(error)));
    ctr.once('close', resolve);
  });
  // If ctr exits early, its stderr has the cause, and the pipe's error is a consequence.
  const [code, output, errors, pipeError] = await Promise.all([
    exited,
    text(ctr.stdout),
    text(ctr.stderr),
    pipeline(archive, ctr.stdin).catch((error: unknown) => `: ${errorMessage(error)}`),
  ]);
  if (code !== 0) throw new RuntimeError(`ctr images import: ${errors.trim()}${pipeError ?? ''}`);
  return output;
}

/**
 * Imports a user's archive, compressed or not.
 * @returns the output of `ctr`
 */
export async function loadArchive(
  endpoint: string,
  archive: AsyncIterable<Buffer>,
  name: string | undefined,
  requireRoom?: RequireRoom,
): Promise<string> {
  const content = requireRoom === undefined ? decompress(archive) : whileRoom(decompress(archive), requireRoom);
  return importArchive(endpoint, content, name === undefined ? [] : ['--index-name', parseReference(name).name]);
}

/** containerd unpacks the layers once it has the whole archive, which takes at least as much space again. */
async function* whileRoom(archive: AsyncIterable<Buffer>, requireRoom: RequireRoom): AsyncIterable<Buffer> {
  let receivedBytes = 0;
  const takeRoom = inSteps(({ bytes, files }) => requireRoom({ bytes: bytes + receivedBytes, files }));
  for await (const chunk of archive) {
    receivedBytes += chunk.length;
    await takeRoom({ bytes: chunk.length, files: 0 });
    yield chunk;
  }
}

/**
 * What an import adds to containerd's disk: each layer that it lacks, as it arrived and unpacked.
 * @throws Error if `ctr` fails, or a layer is damaged
 */
export async function importSize(endpoint: string, { layers }: BlobImage): Promise<DiskUse> {
  const list = ['ctr', ...ctrFlags(endpoint), 'content', 'list', '--quiet'];
  const output = await runBounded(list, { timeoutMs: listTimeoutMs }).catch((error: unknown) => {
    throw hasCode(error, 'ENOENT') ? cannotRunCtr(error) : error;
  });

  const counted = new Set(output.split('\n'));
  const total = { bytes: 0, files: 0 };
  for (const { digest, size, open } of layers) {
    if (counted.has(digest)) continue;
    counted.add(digest);
    const unpacked = await unpackedSize(decompress(open()));
    total.bytes += size + unpacked.bytes;
    total.files += unpacked.files;
  }
  return total;
}

/** @throws RuntimeError */
export async function importImage(endpoint: string, image: LocalImage): Promise<void> {
  await importArchive(endpoint, imageArchive(image));
}
