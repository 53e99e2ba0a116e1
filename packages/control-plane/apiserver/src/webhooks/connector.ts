import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { createSecureContext, TLSSocket } from 'node:tls';
import { connectToOrigin } from '@flotilla/http';
import { systemClock } from '@flotilla/process';
import { trustedCas } from '@flotilla/system';
import type { RemoteServer } from './kubeconfig.js';

type TlsOptions = RemoteServer['tls'];
type Connector = ReturnType<typeof connectToOrigin>;
type Origin = Parameters<Connector>[0];

/** The DER-encoded object identifier of the name constraints extension. */
const nameConstraints = Buffer.from('0603551d1e', 'hex');

/**
 * Returns a connector that also accepts two kinds of server certificates that Go accepts and
 * Node.js does not: one from a CA of the host's trust store, if `tls` has no CA, and one that has
 * the same subject as its CA, as in webhooks built with Knative's library.
 */
export function webhookConnector(tls: TlsOptions): Connector {
  let connector: Connector | undefined;
  const connect = async (origin: Origin): Promise<Socket> => {
    // Share one TLS context, because parsing the trust store is too slow for every connection.
    connector ??= connectToOrigin(tls.ca ? tls : { ...tls, secureContext: createSecureContext({ ...tls, ca: trustedCas() }) });
    try {
      return await dial(connector, origin);
    } catch (error) {
      // OpenSSL takes a certificate for self-signed if its subject equals its issuer and it has no
      // authority key identifier, which Go omits in exactly that case.
      const seemsSelfSigned = error instanceof Error && 'code' in error && error.code === 'DEPTH_ZERO_SELF_SIGNED_CERT';
      if (!seemsSelfSigned || !tls.ca) throw error;
      const leaf = await serverCertificate(tls, origin);
      if (leaf === undefined || !isSignedByBundle(leaf, tls.ca)) throw error;
      // With the certificate as the trust anchor, TLS still verifies its host, validity and purpose.
      return dial(connectToOrigin({ ...tls, ca: leaf.toString() }), origin);
    }
  };
  return (origin, callback) => {
    void connect(origin).then(
      (socket) => callback(null, socket),
      (error: Error) => callback(error, null),
    );
  };
}

function dial(connector: Connector, origin: Origin): Promise<Socket> {
  return new Promise<Socket>((resolve, reject) => {
    connector(origin, (error, socket) => {
      if (error !== null) reject(error);
      else resolve(socket);
    });
  });
}

/** Reads the server's certificate on an unverified connection, which carries no request. */
async function serverCertificate(tls: TlsOptions, origin: Origin): Promise<X509Certificate | undefined> {
  const socket = await dial(connectToOrigin({ ...tls, rejectUnauthorized: false }), origin);
  try {
    return socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
  } finally {
    socket.destroy();
  }
}

/** Whether a valid CA of the bundle signed `leaf`. CAs with name constraints do not count, as those are not checked. */
function isSignedByBundle(leaf: X509Certificate, bundle: string): boolean {
  const nowMs = systemClock.wallMs();
  return [...bundle.matchAll(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)].some(([pem]) => {
    const issuer = new X509Certificate(pem);
    const isValid = Date.parse(issuer.validFrom) <= nowMs && nowMs <= Date.parse(issuer.validTo);
    if (!issuer.ca || !isValid || issuer.raw.includes(nameConstraints)) return false;
    return leaf.checkIssued(issuer) && leaf.verify(issuer.publicKey);
  });
}
