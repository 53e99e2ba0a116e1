import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type ImageCatalog, type LoadedImage, type Pod, parseImageCatalog, withLoadedImages } from '@flotilla/api';
import { silentLogger as log, seededRandom } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { type BlobImage, BlobStore, digestOf, LoadRecords, PullRecords } from '@flotilla/images';
import { systemClock as clock } from '@flotilla/process';
import { TestAuthority } from '@flotilla/process/testing';
import type { Image, ImageSpec } from '@flotilla/runtimes';
import type { VerificationSettings } from '../configuration/image-pulls.js';
import { ImagePuller } from './image-puller.js';
import { LoadedImages } from './loaded-images.js';
import { peerBlobs } from './peer-blobs.js';
import { PullVerifier } from './pull-verifier.js';

const name = 'localhost:5001/app:1';
const ca = new TestAuthority();
const pair = ca.issue({ commonName: 'peer', hosts: ['127.0.0.1'] });
const contents = new Map<string, string>();

/** An image without layers, whose ID is `id`. */
function build(version: string, more: Partial<LoadedImage> = {}): LoadedImage & { readonly id: string } {
  const config = JSON.stringify({ version, rootfs: { diff_ids: [] } });
  const manifest = JSON.stringify({ config: { digest: digestOf(config), size: config.length }, layers: [] });
  for (const text of [config, manifest]) contents.set(digestOf(text), text);
  const blobs = { [digestOf(config)]: config.length, [digestOf(manifest)]: manifest.length };
  return { name, id: digestOf(config), digest: digestOf(manifest), blobs, loadedAt: version, ...more };
}

async function startPeer(t: TestContext, alter = (text: string) => text): Promise<string> {
  const server = createServer({ cert: pair.cert, key: pair.key }, ({ url = '' }, response) =>
    response.end(alter(contents.get(url.replace(/.*\//, '')) ?? '')),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startNode(t: TestContext, peers?: readonly string[]) {
  const dir = mkdtempSync(join(tmpdir(), 'flotilla-loaded-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const ids = new Map<string, string>();
  const imageOf = (id: string): Image => ({
    id,
    ref: id,
    sizeBytes: 1,
    names: [...ids.keys()].filter((one) => ids.get(one) === id),
  });
  const runtime = {
    ownRoot: true,
    imageStatus: async ({ image }: ImageSpec) => (ids.has(image) ? imageOf(ids.get(image)!) : undefined),
    listImages: async () => [...new Set(ids.values())].map(imageOf),
    pullImage: () => Promise.reject(new Error('unauthorized')),
    async removeImage({ image }: ImageSpec) {
      for (const one of imageOf(ids.get(image) ?? image).names) ids.delete(one);
    },
    async addImage({ id }: BlobImage, names: readonly string[]) {
      for (const one of names) ids.set(one, id);
    },
  };
  const cluster = { catalog: { images: [], unused: [], peers: peers ?? [await startPeer(t)] } as ImageCatalog };
  const blobClock = { ...clock };
  const blobs = new BlobStore(dir, blobClock);
  const client = { transport: { connection: { ca: ca.pair.cert } } } as ApiClient; // Only the connection is read.
  const pulls = new PullRecords(dir);
  const loaded = new LoadedImages({
    runtime,
    blobs,
    pulls,
    records: new LoadRecords(dir),
    fetchBlobs: peerBlobs(client, blobs, seededRandom(1), new AbortController().signal),
    readCatalog: async () => cluster.catalog,
    onLoaded() {},
    onCollected() {},
    clock,
    log,
  });
  const add = (image: LoadedImage) => {
    cluster.catalog = withLoadedImages(cluster.catalog, [image]);
  };
  const startPod = (policy: string, verification: VerificationSettings['imagePullCredentialsVerificationPolicy']) => {
    const settings = { imagePullCredentialsVerificationPolicy: verification, preloadedImagesVerificationAllowlist: [] };
    const verifier = new PullVerifier({ settings, records: pulls, runtime, nodeName: 'n', clock, log });
    const puller = new ImagePuller({
      runtime,
      clock,
      events: { record() {} },
      verifier,
      loaded,
      pullsMax: 0,
      logins: async () => [],
    });
    return puller.ensure({ metadata: { uid: 'u' }, spec: {} } as Pod, { spec: { image: name, command: [] }, policy });
  };
  return { ids, cluster, blobs, blobClock, loaded, add, startPod };
}

test('a pod starts with a loaded image that only another node has', async (t) => {
  const node = await startNode(t);
  node.add(build('1'));
  await node.startPod('Never', 'NeverVerifyPreloadedImages');
  assert.equal(node.ids.get(name), build('1').id);
});

test('an image from another node passes the credential checks of a preloaded one', async (t) => {
  const node = await startNode(t);
  node.add(build('1'));
  await assert.rejects(node.startPod('IfNotPresent', 'AlwaysVerify'), /unauthorized/);
});

test('the policy Always takes a pushed image from the catalog, and a loaded one from its registry', async (t) => {
  const node = await startNode(t);
  node.add(build('1'));
  await assert.rejects(node.startPod('Always', 'NeverVerify'), /unauthorized/);
  node.add(build('2', { isPushed: true }));
  await node.startPod('Always', 'NeverVerify');
  assert.equal(node.ids.get(name), build('2').id);
});

test('a node that sends other content is not believed, and another is tried', async (t) => {
  const wrong = await startPeer(t, (text) => text.replace('1', '2'));
  const node = await startNode(t, [wrong]);
  node.add(build('1'));
  await assert.rejects(node.loaded.provide(name), /no ready node provides it.*unexpected blob digest/);
  assert.equal(node.ids.size, 0);
  node.cluster.catalog = { ...node.cluster.catalog, peers: [wrong, await startPeer(t), wrong] };
  await node.loaded.provide(name);
  assert.equal(node.ids.get(name), build('1').id);
});

test('a load is applied once: it catches up a node that missed it, and does not undo a later local change', async (t) => {
  const node = await startNode(t);
  node.ids.set(name, 'older');
  node.add(build('1'));
  await node.loaded.sync();
  assert.equal(node.ids.get(name), build('1').id);
  node.ids.set(name, 'later');
  await node.loaded.provide(name);
  assert.equal(node.ids.get(name), 'later');
});

test('a copy outlasts garbage collection while a workload names the image', async (t) => {
  const node = await startNode(t);
  const image = build('1');
  node.add(image);
  await node.loaded.load([name]);
  await node.loaded.remove({ remove: [name] });
  assert.notEqual(await node.blobs.sizeOf(image.id), undefined);
  node.cluster.catalog = { ...node.cluster.catalog, unused: [name] };
  await node.loaded.remove({ remove: [] });
  assert.equal(await node.blobs.sizeOf(image.id), undefined);
});

test('pruning removes replaced images, except those that containers run', async (t) => {
  const node = await startNode(t);
  for (const version of ['1', '2', '3']) {
    node.add(build(version));
    await node.loaded.load([name]);
  }
  node.cluster.catalog = { ...node.cluster.catalog, images: [build('3')] };
  const { deleted } = await node.loaded.remove({ remove: [], pruneExcept: [build('2').id] });
  assert.deepEqual(deleted, [build('1').id]);
});

test('blobs are deleted when the catalog drops their image, but not while the catalog is missing', async (t) => {
  const node = await startNode(t);
  const image = build('1', { isPushed: true });
  node.add(image);
  await node.loaded.load([name]);
  const { catalog } = node.cluster;
  const tomorrowMs = clock.wallMs() + 86_400_000;
  node.blobClock.wallMs = () => tomorrowMs;

  node.cluster.catalog = parseImageCatalog(undefined);
  await node.loaded.sync();
  assert.notEqual(await node.blobs.sizeOf(image.id), undefined);

  node.cluster.catalog = { ...catalog, images: [] };
  await node.loaded.sync();
  assert.equal(await node.blobs.sizeOf(image.id), undefined);
});
