import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { KubernetesObject } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { wwwAliasOf } from '@flotilla/gateway/site-checks';
import { textAt } from '@flotilla/records';
import { secretOf } from './manifest.ts';
import type { Context, Member, SiteKey } from './member.ts';
import { uniqueLabel } from './names.ts';
import { findLive } from './running.ts';
import type { SiteKeys } from './site-keys.ts';

export interface TlsEntry {
  readonly hosts: readonly string[];
  readonly secretName: string;
}

interface Wanted {
  readonly hosts: readonly string[];
  readonly redirectsWww: boolean;
  /** Whether the Ingress asks cert-manager for its certificates. */
  readonly hasIssuer: boolean;
}

/** A CA cannot reach these names, and HTTP-01 cannot prove a wildcard. */
const isCertifiable = (host: string): boolean => host.includes('.') && !host.endsWith('.localhost') && !host.startsWith('*');

/** Each name gets the certificate of the file if that is valid for it, or else a Secret that exists or will be issued. */
export function certificatesOf(
  { facts, report }: Context,
  { name, label }: Member,
  keys: SiteKeys,
  { hosts, redirectsWww, hasIssuer }: Wanted,
): { readonly tls: readonly TlsEntry[]; readonly secret: KubernetesObject | undefined } {
  const aliases = redirectsWww ? hosts.filter((host) => !host.startsWith('*')).map(wwwAliasOf) : [];
  const names = [...new Set([...hosts, ...aliases])];

  const own = ownCertificateOf(keys);
  const covered = names.filter((host) => own !== undefined && isValidFor(own.leaf, host));
  const others = names.filter((host) => !covered.includes(host));
  if (own !== undefined && others.length > 0) {
    const validity = `valid for ${own.leaf.subjectAltName?.replaceAll('DNS:', '') ?? own.leaf.subject}`;
    if (covered.length === 0)
      keys.refuse('certificate', `is ${validity}, but the site is ${hosts.join(', ')}; use a certificate for that`);
    else report.note(`Not in the certificate of ${name}: ${others.join(', ')}, because it is ${validity}`);
  }

  // One certificate for each name, so that a name whose DNS is not ready yet harms no other.
  const secretNameOf = (host: string) => `${uniqueLabel(host)}-tls`;
  const exists = (host: string) => findLive(facts, 'Secret', secretNameOf(host)) !== undefined;
  const tls = others.flatMap((host) => {
    const isIssued = hasIssuer || (facts.issuesCertificates && isCertifiable(host));
    if (isIssued || exists(host)) return { hosts: [host], secretName: secretNameOf(host) };
    // The owner's Secret for a host is likely to have its other name too.
    const sharesSecret = !facts.issuesCertificates && !hosts.includes(host) && exists(wwwAliasOf(host));
    return sharesSecret ? { hosts: [host], secretName: secretNameOf(wwwAliasOf(host)) } : [];
  });
  if (own === undefined) return { tls, secret: undefined };

  const secretName = `${label}-certificate`;
  const lapse = covered.length > 0 ? lapseOf(own.leaf, facts.nowMs) : undefined;
  if (lapse !== undefined) {
    // One that is in use must not hold up an urgent release.
    const stored = textAt(findLive(facts, 'Secret', secretName), 'data', 'tls.crt');
    const text = `${lapse}, so browsers refuse the site; replace it`;
    if (stored === Buffer.from(own.cert).toString('base64')) report.note(`Warning: the certificate of ${name} ${text}`);
    else keys.refuse('certificate', text);
  }

  const data = new Map(Object.entries({ 'tls.crt': own.cert, 'tls.key': own.key }));
  const secret = { ...secretOf(secretName, data, {}), type: 'kubernetes.io/tls' };
  return { tls: [{ hosts: covered, secretName }, ...tls], secret };
}

function lapseOf({ validFromDate, validToDate }: X509Certificate, nowMs: number): string | undefined {
  if (nowMs < validFromDate.getTime()) return `is not valid before ${validFromDate.toISOString()}`;
  return nowMs > validToDate.getTime() ? `expired at ${validToDate.toISOString()}` : undefined;
}

function isValidFor(leaf: X509Certificate, host: string): boolean {
  if (host.startsWith('*')) return leaf.subjectAltName?.toLowerCase().split(', ').includes(`dns:${host}`) === true;
  return leaf.checkHost(host) !== undefined;
}

function ownCertificateOf(
  keys: SiteKeys,
): { readonly cert: string; readonly key: string; readonly leaf: X509Certificate } | undefined {
  if (keys.has('certificate') && !keys.has('certificate_key')) return keys.refuse('certificate', 'needs certificate_key; add it');
  if (keys.has('certificate_key') && !keys.has('certificate')) return keys.refuse('certificate_key', 'needs certificate; add it');

  const pemOf = (key: SiteKey) => (keys.text(key)?.includes('-----BEGIN ') ? keys.text(key) : keys.file(key));
  const [cert, key] = [pemOf('certificate'), pemOf('certificate_key')];
  if (cert === undefined || key === undefined) return undefined;

  try {
    const leaf = new X509Certificate(cert);
    // Without a passphrase, OpenSSL would ask for one on the terminal.
    if (!leaf.checkPrivateKey(createPrivateKey({ key, passphrase: '' })))
      return keys.refuse(
        'certificate_key',
        "is not the key of the first certificate; use that key, and put the site's certificate before its chain",
      );
    createSecureContext({ cert, key });
    return { cert, key, leaf };
  } catch (error) {
    return keys.refuse(
      'certificate',
      `cannot be used with its key (${errorMessage(error)}); both must be PEM, and the key without a passphrase`,
    );
  }
}
