import { createReadStream } from 'node:fs';
import { readFile, realpath } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { digestOf, verified, wrongDigest } from '../digest.js';
import { findManifest } from '../find-manifest.js';
import { ImageError } from '../image-error.js';
import type { BlobUnpacker } from '../layers/blob-unpacker.js';
import { type Descriptor, pairLayers, parseConfiguration, parseManifest } from '../manifest.js';
import type { NewImage } from '../new-image.js';
import { parseReference } from '../reference.js';

/** One image in `manifest.json`, which `docker save` writes; paths are from the folder. */
interface SavedImage {
  readonly Config: string;
  readonly RepoTags?: readonly string[] | null;
  readonly Layers: readonly string[];
}

/** What an index says of an image's name: Docker and containerd write the first, in full; others the second, or only a tag there. */
const nameAnnotations = ['io.containerd.image.name', 'org.opencontainers.image.ref.name'];

/**
 * Finds the images of a folder: an unpacked `docker save` archive, or an OCI layout.
 * @throws ImageError when it is neither, or its files are not what it says
 */
export async function readImages(folder: string, unpacker: BlobUnpacker): Promise<NewImage[]> {
  const saved = await readFile(join(folder, 'manifest.json')).catch(() => undefined);
  if (saved !== undefined) {
    const images = JSON.parse(saved.toString('utf8')) as SavedImage[]; // members are checked as they are read
    return Promise.all(images.map((image) => readSaved(folder, image, unpacker)));
  }
  const index = await readFile(join(folder, 'index.json')).catch(() => undefined);
  if (index === undefined)
    throw new ImageError(
      'InvalidArgument',
      'neither a "docker save" archive nor an OCI layout: it has no manifest.json and no index.json',
    );
  const list = parseManifest(index);
  if (!('manifests' in list)) throw new ImageError('InvalidArgument', 'index.json is not an OCI image index');
  return Promise.all(list.manifests.map((entry) => readLayout(folder, entry, unpacker)));
}

async function readSaved(folder: string, { Config, RepoTags, Layers }: SavedImage, unpacker: BlobUnpacker): Promise<NewImage> {
  const configuration = await readFile(await inside(folder, Config));
  const files = await Promise.all((Layers ?? []).map((layer) => inside(folder, layer)));
  return {
    names: (RepoTags ?? []).map((name) => parseReference(name).name),
    configuration,
    layers: pairLayers(files, parseConfiguration(configuration)).map(([file, diffId]) =>
      unpacker.layer(diffId, () => createReadStream(file)),
    ),
  };
}

async function readLayout(folder: string, entry: Descriptor, unpacker: BlobUnpacker): Promise<NewImage> {
  const blobPath = (digest: string) => inside(folder, join('blobs', digest.replace(':', '/')));
  const readBlob = async ({ digest }: Descriptor) => {
    const bytes = await readFile(await blobPath(digest));
    if (digestOf(bytes) !== digest) throw wrongDigest('blob', digestOf(bytes), digest);
    return bytes;
  };
  const readManifest = async (descriptor: Descriptor) => parseManifest(await readBlob(descriptor));
  const { config, layers } = await findManifest(await readManifest(entry), readManifest);
  const configuration = await readBlob(config);
  const paths = await Promise.all(layers.map(({ digest }) => blobPath(digest)));
  return {
    names: namesOf(entry),
    configuration,
    layers: pairLayers(paths, parseConfiguration(configuration)).map(([path, diffId], i) =>
      unpacker.layer(diffId, () => verified(createReadStream(path), layers[i]?.digest ?? '', 'blob')),
    ),
  };
}

function namesOf({ digest, annotations = {} }: Descriptor): string[] {
  const name = nameAnnotations.map((key) => annotations[key]).find((value) => value !== undefined && /[:/]/.test(value));
  if (name === undefined) return [];
  const reference = parseReference(name);
  return [reference.name, `${reference.repository}@${digest}`];
}

/** Archives have links between their files; none may lead out. */
async function inside(folder: string, path: string): Promise<string> {
  const root = await realpath(folder);
  const found = await realpath(resolve(root, path)).catch(() => undefined);
  if (found === undefined) throw new ImageError('DataLoss', `"${path}" is missing`);
  if (relative(root, found).startsWith('..')) throw new ImageError('InvalidArgument', `"${path}" leads outside of the archive`);
  return found;
}
