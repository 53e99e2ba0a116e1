import { type ImageCatalog, isTaggedImage, loadedImageNames } from '@flotilla/api';
import type { Image } from '@flotilla/runtimes';

/**
 * The node's images that have left the catalog.
 * @param dropped the names that loads gave to images, and that later loads have displaced
 */
export function droppedImages(images: readonly Image[], dropped: ReadonlySet<string>, catalog: ImageCatalog): readonly Image[] {
  const listed = new Set(catalog.images.flatMap(loadedImageNames));
  return images.filter(({ names }) => {
    // Only a digest identifies what was loaded: a tag may have gone to a later pull, or to a load into only this machine.
    const wasLoaded = names.some((name) => !isTaggedImage({ name }) && dropped.has(name));
    const hasOtherName = names.some((name) => listed.has(name) || (isTaggedImage({ name }) && !dropped.has(name)));
    return wasLoaded && !hasOtherName;
  });
}

/** A catalog that exists lists the nodes. A deleted one can be restored, but the nodes may have the images' only copies. */
export function isMissingCatalog({ images, peers }: ImageCatalog): boolean {
  return images.length === 0 && peers.length === 0;
}

/** The node's images, without those of the catalog that a workload or a release's record names. */
export function unusedImages(
  images: readonly Image[],
  catalog: ImageCatalog,
): { readonly loaded: readonly Image[]; readonly unlisted: readonly Image[] } {
  const listed = new Set(catalog.images.flatMap(loadedImageNames));
  const used = new Set(catalog.images.filter(({ name }) => !catalog.unused.includes(name)).flatMap(loadedImageNames));
  const unused = images.filter(({ names }) => !names.some((name) => used.has(name)));
  const loaded = unused.filter(({ names }) => names.some((name) => listed.has(name)));
  return { loaded, unlisted: unused.filter((image) => !loaded.includes(image)) };
}
