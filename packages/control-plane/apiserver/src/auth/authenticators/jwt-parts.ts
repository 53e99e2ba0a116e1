/**
 * Decodes one part of a compact JWT without verifying it. Use the result only to choose an
 * authenticator or a key.
 */
export function unverifiedPart(token: string, part: 'header' | 'payload'): Readonly<Record<string, unknown>> | undefined {
  const parts = token.split('.');
  if (parts.length !== 3) return undefined;
  const [header = '', payload = ''] = parts;
  const encoded = part === 'header' ? header : payload;
  try {
    // The cast is safe, because callers check the type of each field that they read.
    return JSON.parse(Buffer.from(encoded, 'base64url').toString('utf8')) as Record<string, unknown>;
  } catch {
    // The part is not JSON, so the token is not a JWT.
    return undefined;
  }
}
