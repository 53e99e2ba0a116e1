import { StatusError } from '@flotilla/api';
import { clockHint } from '@flotilla/base';
import { ProxyError } from '@flotilla/http/dial';

/**
 * No API server responded. An error response is a StatusError instead.
 * If `sent` is false, no server received the request, so it is safe to retry. If it is true, the
 * request may have been executed: read the object before writing again.
 */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  readonly sent: boolean;
  readonly server: string;

  constructor(server: string, sent: boolean, cause: unknown) {
    super(`${server}: ${describe(cause)}`, { cause });
    this.server = server;
    this.sent = sent;
  }

  /** Whether either side rejected the other's certificate, by OpenSSL's error code. */
  get isCertificateError(): boolean {
    const { cause } = this;
    return cause instanceof Error && 'code' in cause && /CERT|LEAF_SIGNATURE|UNKNOWN_CA/.test(String(cause.code));
  }
}

/** The API has kept a request waiting for as long as the user's `--timeout` allows, so it is not repeated. */
export class SilentApiError extends ConnectionError {
  constructor(server: string, waitedMs: number) {
    const problem = `the API did not respond within ${Math.round(waitedMs / 1_000)}s`;
    super(server, true, `${problem}; run "flotilla why" on a control plane, or pass a longer --timeout`);
  }
}

/** Whether an idempotent request may succeed when repeated: the server was unreachable, busy or failing. */
export function isTransientError(error: unknown): boolean {
  return error instanceof ConnectionError || (error instanceof StatusError && (error.code === 429 || error.code >= 500));
}

function describe(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  if (cause instanceof AggregateError && cause.errors.length > 0) return describe(cause.errors[0]);
  // The cast is safe, because it only reads the optional `code` of Node.js errors.
  return cause.message !== '' ? cause.message + clockHint(cause) : String((cause as { code?: unknown }).code ?? cause.name);
}

const beforeSendingCodes = new Set([
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EADDRNOTAVAIL',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'CERT_HAS_EXPIRED',
  'CERT_NOT_YET_VALID',
  'ERR_TLS_CERT_ALTNAME_INVALID',
]);

/** Whether any of the request may have reached a server before the failure. True if unsure. */
export function mayHaveBeenSent(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(mayHaveBeenSent);
  if (!(error instanceof Error)) return true;
  const { code, syscall }: NodeJS.ErrnoException = error;
  if (error instanceof ProxyError || syscall === 'connect') return false;
  if (typeof code === 'string' && beforeSendingCodes.has(code)) return false;
  // Node.js reports a disconnect during the handshake as ECONNRESET, like a later one, so only its text tells them apart.
  return !error.message.includes('before secure TLS connection was established');
}
