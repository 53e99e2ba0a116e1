import type { Pkcs10 } from '@flotilla/pki';

/**
 * Parses a CSR's `spec.request`. The X.509 library is loaded on first use, because it would slow the server's start.
 * @throws RangeError if it is malformed
 */
export async function parseSpecRequest(base64: string): Promise<Pkcs10> {
  const { parsePkcs10 } = await import('@flotilla/pki');
  return parsePkcs10(Buffer.from(base64, 'base64').toString('latin1'));
}
