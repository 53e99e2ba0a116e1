import type { Encoding } from './negotiation.ts';

// A compressed response must not have the pod's strong ETag, which promises the same bytes. As in nginx, the tag becomes weak, since
// the bytes depend on when the body's parts arrive. As in Caddy, it names the encoding, so that the pod can get its own tag back.

/** @returns undefined for an invalid tag */
export function compressedTag(tag: string, encoding: Encoding): string | undefined {
  if (tag.startsWith('W/')) return tag;
  return /^"[^"]*"$/.test(tag) ? `W/${tag.slice(0, -1)}+${encoding}"` : undefined;
}

/**
 * Undoes `compressedTag` in a list of tags.
 * @param isWanted selects the tags by their encoding
 */
export function originalTags(list: string, isWanted: (encoding: string) => boolean): string {
  return list.replace(/W\/"([^"]*)\+(zstd|gzip)"/g, (tag, opaque: string, encoding: string) =>
    isWanted(encoding) ? `"${opaque}"` : tag,
  );
}
