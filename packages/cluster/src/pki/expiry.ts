import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { valueInKubeconfig } from './kubeconfig.js';

/** A certificate that lies in the folder, by itself or in a kubeconfig. */
export interface KnownCertificate {
  /** The file's. */
  readonly name: string;
  readonly issuer: string;
  readonly isAuthority: boolean;
  readonly validFromMs: number;
  readonly validUntilMs: number;
}

const dayMs = 86_400_000;
/** Long before the end, so that whoever was switched off for a while finds the cluster again; of short-lived ones, the last third. */
const renewWithinMsMax = 30 * dayMs;

export function isDue(
  { validFromMs, validUntilMs }: Pick<KnownCertificate, 'validFromMs' | 'validUntilMs'>,
  nowMs: number,
): boolean {
  const withinMs = Math.min(renewWithinMsMax, (validUntilMs - validFromMs) / 3);
  return validUntilMs - nowMs <= withinMs || validFromMs > nowMs;
}

/** Everything in the folder that ends some day. Files that hold no certificate are passed over. */
export function readCertificates(folder: string): KnownCertificate[] {
  return readdirSync(folder)
    .filter((name) => /\.(crt|conf)$/.test(name))
    .sort()
    .flatMap((name) => {
      const text = readFileSync(join(folder, name), 'utf8');
      const pem = name.endsWith('.conf') ? inKubeconfig(text) : text;
      try {
        const cert = new X509Certificate(pem);
        const issuer = /^CN=(.*)$/m.exec(cert.issuer)?.[1] ?? '';
        const [validFromMs, validUntilMs] = [Date.parse(cert.validFrom), Date.parse(cert.validTo)];
        return [{ name, issuer, isAuthority: cert.ca, validFromMs, validUntilMs }];
      } catch {
        return [];
      }
    });
}

/** PEM; empty when a token or nothing is in it. */
export function inKubeconfig(text: string): string {
  return Buffer.from(valueInKubeconfig(text, 'client-certificate-data'), 'base64').toString();
}

/** The common name of a kubeconfig's client certificate, if it has one. */
export function userInKubeconfig(text: string): string | undefined {
  const pem = inKubeconfig(text);
  return pem === '' ? undefined : /^CN=(.*)$/m.exec(new X509Certificate(pem).subject)?.[1];
}
