import { setImmediate } from 'node:timers/promises';
import { tarHeaders, tarPadding } from '@flotilla/images';
import type { Selection } from '../translate/host-entries.ts';

const types = { file: '0', link: '2', directory: '5' } as const;
const batchBytes = 2 ** 20;

/**
 * The entries of a tar archive, without its end, so that several can follow each other.
 * @param root the name of the mounted path itself
 * @param onRead gets the size of each piece of a file
 */
export async function* tarOf(
  { source, entries }: Selection,
  root: string,
  onRead?: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  function* pieces(): Iterable<Buffer> {
    for (const entry of entries) {
      const { path, type, mode, uid, gid, size, mtimeMs, target: linkName = '' } = entry;
      const name = path === '' ? root : `${root}/${path}`;
      const mtimeSeconds = Math.floor(mtimeMs / 1_000);
      yield tarHeaders({ name, type: types[type], mode, uid, gid, mtimeSeconds, linkName, encoding: 'latin1' }, size);
      if (size === 0) continue;

      for (const chunk of source.read(entry)) {
        onRead?.(chunk.length);
        yield chunk;
      }
      yield tarPadding(size);
    }
  }

  // One call into zlib or one message for each small file would take most of the time.
  let batch: Buffer[] = [];
  let bytes = 0;
  for (const piece of pieces()) {
    batch.push(piece);
    bytes += piece.length;
    if (bytes < batchBytes) continue;
    yield Buffer.concat(batch);
    [batch, bytes] = [[], 0];
    await setImmediate();
  }
  yield Buffer.concat(batch);
}
