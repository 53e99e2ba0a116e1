import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { openBlobImage } from '../blobs/blob-image.js';
import { digestOf } from '../digest.js';
import { type TarEntry, writeTar } from '../layers/tar-writer.js';
import { ArchiveBlobs } from './archive-blobs.js';
import { extractArchive } from './extract-archive.js';

const layer = writeTar([{ name: 'a', type: '0', data: 'a' }]);
const file = (name: string, data: string | Buffer): TarEntry => ({ name, type: '0', data });

async function extract(t: TestContext, layers: readonly TarEntry[]) {
  const dir = mkdtempSync(join(tmpdir(), 'flotilla-archive-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const config = file('c.json', JSON.stringify({ rootfs: { diff_ids: layers.map(() => digestOf(layer)) } }));
  const saved = [{ Config: 'c.json', RepoTags: ['app:1'], Layers: layers.map(({ name }) => name) }];
  mkdirSync(join(dir, 'in'));
  await extractArchive(
    Readable.from([writeTar([...layers, config, file('manifest.json', JSON.stringify(saved))])]),
    join(dir, 'in'),
  );
  return { dir, archive: new ArchiveBlobs(join(dir, 'in')) };
}

test('a saved image has plain, linked and compressed layers under the digests of their files', async (t) => {
  const link: TarEntry = { name: 'b/layer.tar', type: '2', linkName: '../a/layer.tar' };
  const { archive } = await extract(t, [link, file('a/layer.tar', layer), file('c.tgz', gzipSync(layer))]);
  const [image] = await archive.images();
  assert.deepEqual(image?.names, ['docker.io/library/app:1']);
  const { layers } = await openBlobImage(archive, image.digest);
  assert.deepEqual(
    layers.map(({ digest }) => digest),
    [layer, layer, gzipSync(layer)].map(digestOf),
  );
});

test('an archive neither writes nor reads outside its directory', async (t) => {
  const { dir, archive } = await extract(t, [{ name: 'l', type: '2', linkName: '/etc/passwd' }, file('../out', layer)]);
  assert.deepEqual(readdirSync(dir), ['in']);
  await assert.rejects(archive.images(), /"l" is missing/);
});
