import { X509Certificate } from 'node:crypto';
import { checkServerIdentity, type TLSSocket } from 'node:tls';

const serverAuth = '1.3.6.1.5.5.7.3.1';

/**
 * Verifies a kubelet's serving certificate. kube-apiserver dials the node's host name, so
 * certificates often have no other SAN. Flotilla dials an IP address and accepts either.
 * @param socket connected with `rejectUnauthorized: false` and no identity check
 * @param ca PEM bundle that the socket trusts
 * @returns the verification error, or undefined if the certificate is valid
 */
export function verifyKubelet(socket: TLSSocket, host: string, nodeName: string, ca: Buffer): Error | undefined {
  const certificate = socket.getPeerCertificate();
  const code = String(socket.authorizationError);
  if (!socket.authorized && !(code === 'INVALID_PURPOSE' && isServingCertificate(new X509Certificate(certificate.raw), ca)))
    return Object.assign(new Error(`tls: failed to verify certificate: ${code}`), { code });
  const mismatch = checkServerIdentity(host, certificate);
  // Match the node name only if the certificate has a DNS SAN. Without one, Node.js falls back to the common
  // name, which Kubernetes never accepts.
  const namesNode =
    /(^|, )DNS:/.test(certificate.subjectaltname ?? '') && checkServerIdentity(nodeName, certificate) === undefined;
  return namesNode ? undefined : mismatch;
}

/**
 * Verifies a certificate that OpenSSL rejected with INVALID_PURPOSE, as it does for the obsolete extension
 * `nsCertType = client`, which Go ignores. OpenSSL reports only its last error, which can hide an unknown
 * issuer, so everything is checked again. Intermediate CAs must be in the bundle.
 */
function isServingCertificate(leaf: X509Certificate, ca: Buffer): boolean {
  const isCurrent = ({ validFrom, validTo }: X509Certificate) =>
    Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo);
  const issuers = (ca.toString().match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
    (pem) => new X509Certificate(pem),
  );
  const isTrusted = issuers.some(
    (issuer) => issuer.ca && isCurrent(issuer) && leaf.checkIssued(issuer) && leaf.verify(issuer.publicKey),
  );
  return isTrusted && isCurrent(leaf) && leaf.keyUsage?.includes(serverAuth) === true; // keyUsage holds the extended key usages
}
