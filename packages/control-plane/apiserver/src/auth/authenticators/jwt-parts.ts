/**
 * Decodes one part of a compact JWT without verifying it. Use the result only to choose an
 * authenticator or a key.
 * @param index 0 for the header, 1 for the payload
 */
export function unverifiedPart(token: string, index: 0 | 1): Readonly<Record<string, unknown>> | undefined {
  const parts = token.split('.');
  if (parts.length !== 3) return undefined;
  try {
    // The cast is safe, because callers check the type of each field that they read.
    return JSON.parse(Buffer.from(parts[index] ?? '', 'base64url').toString('utf8')) as Record<string, unknown>;
  } catch {
    // The part is not JSON, so the token is not a JWT.
    return undefined;
  }
}
