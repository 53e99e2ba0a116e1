import { ConnectionError } from '@flotilla/client';

/** A member closes the connection without a TLS alert if it does not trust the client. One that is off never accepts it. */
const closedByMember: readonly unknown[] = ['ECONNRESET', 'EPIPE'];

/** Whether a request to a store member failed as it does when either side rejects the other's certificate. */
export function looksLikeRejectedCertificate(error: unknown): boolean {
  const wasClosed = error instanceof Error && 'code' in error && closedByMember.includes(error.code);
  return wasClosed || new ConnectionError('the store', false, error).isCertificateError;
}
