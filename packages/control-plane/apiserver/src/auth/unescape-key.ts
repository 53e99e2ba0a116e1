/**
 * Decodes the key of a user's extra, which is percent-encoded to fit in a header name. A malformed
 * key is returned unchanged.
 */
export function unescapeKey(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // The percent-encoding is malformed, so use the key as it is.
    return text;
  }
}
