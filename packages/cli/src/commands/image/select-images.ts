import {
  type ImageCatalog,
  isPartOfImage,
  isTaggedImage,
  type LoadedImage,
  loadedImageNames,
  qualifiedImageName,
} from '@flotilla/api';

/**
 * The entries that `image prune` removes. It keeps the manifests of every index that is kept.
 * @param used the references that workloads name
 */
export function prunedImages(
  { images }: ImageCatalog,
  used: ReadonlySet<string>,
  includesTagged: boolean,
): readonly LoadedImage[] {
  const kept = images.filter(
    (image) => (isTaggedImage(image) && !includesTagged) || loadedImageNames(image).some((name) => used.has(name)),
  );
  const isKeptPart = (image: LoadedImage) => !isTaggedImage(image) && kept.some((index) => isPartOfImage(image, index));
  return images.filter((image) => !kept.includes(image) && !isKeptPart(image));
}

/** The entries that `image remove` removes: those that it names, and their manifests, which would keep the layers on disk. */
export function removedImages({ images, unused }: ImageCatalog, text: string): readonly LoadedImage[] {
  const named = images.filter((image) => isNamed(image, text));
  const parts = images.filter((image) => {
    if (isTaggedImage(image) || !unused.includes(image.name)) return false;
    const indexes = images.filter((index) => isPartOfImage(image, index));
    return indexes.length > 0 && indexes.every((index) => named.includes(index));
  });
  return [...new Set([...named, ...parts])];
}

/** @param text a reference, or the start of an image ID, which is the digest of one of its blobs */
function isNamed(image: LoadedImage, text: string): boolean {
  const digits = /^(?:sha256:)?([0-9a-f]{12,64})$/.exec(text)?.[1];
  if (digits === undefined) return loadedImageNames(image).includes(qualifiedImageName(text));
  return Object.keys(image.blobs).some((digest) => digest.startsWith(`sha256:${digits}`));
}
