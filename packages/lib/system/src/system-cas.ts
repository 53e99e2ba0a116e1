import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';

/** Where distributions keep their CA bundle; the list of Go's crypto/x509. */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** The CAs of the system and those of Node.js. Read on each call, so that `update-ca-certificates` needs no restart. */
export function trustedCas(): string[] {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: dirs = '', NODE_EXTRA_CA_CERTS: extra = '' } = process.env;
  const inDirs = dirs.split(':').flatMap((dir) => orNone(() => readdirSync(dir).map((name) => join(dir, name))));
  const files = [file || (bundles.find(existsSync) ?? ''), extra, ...inDirs];
  return [...rootCertificates, ...files.flatMap((path) => orNone(() => [readFileSync(path, 'utf8')]))];
}

function orNone(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return []; // Skip a CA path that is unset, missing or unreadable.
  }
}
