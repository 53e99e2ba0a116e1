import { createPrivateKey } from 'node:crypto';
import { acmeAnnotations, type Secret } from '@flotilla/api';
import type { KeyPair } from '@flotilla/pki';
import { parseCertificate } from '@flotilla/system';
import type { CertificateRequest } from './requests.js';

const certificates = new WeakMap<Secret, ReturnType<typeof parseCertificate>>();

/**
 * The wall time from which a Secret needs a new certificate: after two thirds of its lifetime, or 0 if it is missing, damaged, lacks
 * a host or comes from another server. It is infinite for a certificate that the controller did not write.
 * @param server undefined if the settings are invalid
 */
export function renewalTime(secret: Secret | undefined, hosts: readonly string[], server: string | undefined): number {
  if (secret === undefined) return 0;
  const { annotations = {} } = secret.metadata;
  const fingerprint = annotations[acmeAnnotations.fingerprint];
  if (fingerprint === undefined) return Number.POSITIVE_INFINITY;
  const certificate = certificates.get(secret) ?? parseCertificate(Buffer.from(secret.data?.['tls.crt'] ?? '', 'base64'));
  certificates.set(secret, certificate);
  if (certificate === undefined) return 0;
  if (certificate.fingerprint256 !== fingerprint) return Number.POSITIVE_INFINITY;
  if (server !== undefined && server !== annotations[acmeAnnotations.server]) return 0;
  if (hosts.some((host) => certificate.checkHost(host) === undefined)) return 0;
  return (Date.parse(certificate.validFrom) + 2 * Date.parse(certificate.validTo)) / 3;
}

/**
 * Returns the Secret with a new certificate. It has no owner, so that recreating an Ingress needs no new order.
 * @throws if the certificate is not the one that was ordered
 */
export function issuedSecret(request: CertificateRequest, { cert, key }: KeyPair, server: string, existing?: Secret): Secret {
  const certificate = parseCertificate(cert);
  if (!certificate?.checkPrivateKey(createPrivateKey(key)) || !request.hosts.every((host) => certificate.checkHost(host)))
    throw new Error('the ACME server returned a certificate that does not match the order');
  const annotations = {
    ...existing?.metadata.annotations,
    [acmeAnnotations.server]: server,
    [acmeAnnotations.fingerprint]: certificate.fingerprint256,
    [acmeAnnotations.notAfter]: new Date(certificate.validTo).toISOString(),
  };
  return {
    ...existing,
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { ...existing?.metadata, namespace: request.namespace, name: request.secretName, annotations },
    type: 'kubernetes.io/tls',
    data: { ...existing?.data, 'tls.crt': btoa(cert), 'tls.key': btoa(key) },
  };
}
