import { errorMessage } from './error-message.ts';

/** The fields that Node.js and undici add to connection errors. */
interface ConnectionProblem {
  readonly code?: unknown;
  readonly address?: string;
  readonly port?: number;
  readonly hostname?: string;
}

/**
 * Formats a connection error like Go's net and crypto packages, whose messages users search for.
 * @param host the destination, with its port unless that is 443; if absent, it is taken from the
 *   error
 */
export function networkErrorText(error: unknown, host?: string): string {
  // Report only the first error of an AggregateError, which Node.js raises after trying every address of a host name.
  const first = error instanceof AggregateError ? (error.errors.find((one) => one instanceof Error) ?? error) : error;
  if (!(first instanceof Error)) return String(first);

  const { code, address, port, hostname } = first as Error & ConnectionProblem;
  const target = host === undefined ? targetText(address, port) : ` ${hasPort(host) ? host : `${host}:443`}`;
  const name = host?.replace(/:\d+$/, '') ?? hostname;
  // A server that ends the handshake has spoken TLS, although the code may be EPROTO.
  const [, alert] = /:SSL routines:[^:]*:\S+ alert ([^:]+)/.exec(first.message) ?? [];
  if (alert !== undefined) return `remote error: tls: ${alert}`;

  switch (code) {
    case 'ECONNREFUSED':
      return `dial tcp${target}: connect: connection refused`;
    case 'EHOSTUNREACH':
      return `dial tcp${target}: connect: no route to host`;
    case 'ENETUNREACH':
      return `dial tcp${target}: connect: network is unreachable`;
    case 'ETIMEDOUT':
    case 'UND_ERR_CONNECT_TIMEOUT':
      return `dial tcp${target}: i/o timeout`;
    case 'ENOTFOUND':
      return `dial tcp: lookup ${name}: no such host`;
    case 'EAI_AGAIN':
      return `dial tcp: lookup ${name}: Temporary failure in name resolution`;
    case 'ECONNRESET':
    case 'UND_ERR_SOCKET':
      return 'EOF';
    case 'UND_ERR_HEADERS_TIMEOUT':
      return 'net/http: timeout awaiting response headers';
    case 'ERR_SSL_WRONG_VERSION_NUMBER':
    case 'EPROTO':
      return 'http: server gave HTTP response to HTTPS client';
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
      return 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
    case 'CERT_HAS_EXPIRED':
    case 'CERT_NOT_YET_VALID':
      return 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid';
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `tls: failed to verify certificate: x509: ${first.message}`;
    default:
      return errorMessage(first);
  }
}

/**
 * Returns a suffix for an error message that suggests checking the clock if a certificate is
 * expired or not yet valid. Returns an empty string for other errors.
 */
export function clockHint(error: unknown): string {
  const { code } = (error ?? {}) as ConnectionProblem;
  return code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID' ? '; is the clock of this machine right?' : '';
}

function targetText(address: string | undefined, port: number | undefined): string {
  if (address === undefined) return '';
  return ` ${address.includes(':') ? `[${address}]` : address}:${port}`;
}

function hasPort(host: string): boolean {
  return host.includes(':', host.indexOf(']') + 1);
}
