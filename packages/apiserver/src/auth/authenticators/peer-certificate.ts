import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { certificateBlocks } from '../certificate-blocks.js';

/** A client certificate that the handshake has verified. */
export interface PeerCertificate {
  readonly commonName: string;
  /** Empty if the subject has none. */
  readonly uid: string;
  readonly organizations: readonly string[];
  /** The expiry time, in milliseconds since the epoch. */
  readonly notAfterMs: number;
  /** SHA-256, hexadecimal. */
  readonly fingerprint: string;
  /** Fingerprints of the issuer chain, up to the root. */
  readonly authorities: readonly string[];
}

/**
 * Whether a certificate chains to one particular CA bundle. The TLS handshake cannot tell, because
 * it verifies against all bundles together.
 */
export type Authorities = (certificate: PeerCertificate) => boolean;

/** The subject attribute in which Kubernetes expects a user's UID. */
const uidAttribute = '1.3.6.1.4.1.57683.2';

// A certificate cannot change during the connection.
const known = new WeakMap<Socket, PeerCertificate | 'none' | 'invalid'>();

export function peerCertificate(socket: Socket): PeerCertificate | 'none' | 'invalid' {
  let found = known.get(socket);
  if (found === undefined) {
    found = read(socket as TLSSocket); // the server listens with TLS only
    known.set(socket, found);
  }
  return found;
}

/** @param pem returns the current CA bundle, which is parsed again only when the Buffer changes */
export function authoritiesOf(pem: () => Buffer | undefined): Authorities {
  let parsed: Buffer | undefined;
  let fingerprints: ReadonlySet<string> = new Set();
  return ({ authorities }) => {
    const current = pem();
    if (current !== parsed) {
      parsed = current;
      fingerprints = new Set(certificatesIn(current).map(({ fingerprint256 }) => plain(fingerprint256)));
    }
    return authorities.some((authority) => fingerprints.has(authority));
  };
}

function certificatesIn(pem: Buffer | undefined): readonly X509Certificate[] {
  return certificateBlocks(pem?.toString('latin1') ?? '').map((text) => new X509Certificate(text));
}

function read(socket: TLSSocket): PeerCertificate | 'none' | 'invalid' {
  const certificate = socket.getPeerCertificate?.(true);
  if (certificate === undefined || certificate === null || Object.keys(certificate).length === 0) return 'none';
  // Contrary to the declared types, a repeated attribute is an array.
  const { CN, O } = certificate.subject as { readonly CN?: unknown; readonly O?: string | readonly string[] };
  if (!socket.authorized || typeof CN !== 'string' || CN === '') return 'invalid';
  const uid: unknown = Reflect.get(certificate.subject, uidAttribute);
  if (uid === '' || Array.isArray(uid)) return 'invalid';
  const organizations = O === undefined ? [] : typeof O === 'string' ? [O] : O;
  return {
    commonName: CN,
    uid: typeof uid === 'string' ? uid : '',
    organizations,
    notAfterMs: Date.parse(certificate.valid_to),
    fingerprint: plain(certificate.fingerprint256),
    authorities: chainOf(certificate),
  };
}

function chainOf(leaf: DetailedPeerCertificate): readonly string[] {
  const chain: string[] = [];
  for (let at: DetailedPeerCertificate | undefined = leaf.issuerCertificate; at !== undefined; at = at.issuerCertificate) {
    const fingerprint = plain(at.fingerprint256);
    if (chain.includes(fingerprint)) break; // a root is its own issuer
    chain.push(fingerprint);
  }
  return chain;
}

function plain(fingerprint: string): string {
  return fingerprint.replaceAll(':', '').toLowerCase();
}
