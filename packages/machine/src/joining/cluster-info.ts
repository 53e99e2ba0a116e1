import { createHash, createHmac, timingSafeEqual, X509Certificate } from 'node:crypto';
import { ConfigError } from '@flotilla/process';
import { parseConfig } from '@flotilla/yaml';
import type { BootstrapToken } from './bootstrap-token.js';

/** What `kube-public/cluster-info` tells anybody: where the API is, and its authority. */
export interface ClusterInfo {
  /** `https://host:port` */
  readonly server: string;
  /** PEM */
  readonly ca: string;
}

const signaturePrefix = 'jws-kubeconfig-';

/** `sha256:` and the hash of the public key, as in RFC 7469, but in hexadecimal digits. */
export function publicKeyHash(certificate: string): string {
  const key = new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' });
  return `sha256:${createHash('sha256').update(key).digest('hex')}`;
}

/** @returns undefined when no signature by this token is there: it is unknown, has ended, or is new */
export function signatureBy({ id }: BootstrapToken, data: Readonly<Record<string, string>>): string | undefined {
  return data[`${signaturePrefix}${id}`];
}

/**
 * Whoever answers may be anybody: that he knows the token's secret shows in the signature, and that he is who `pins` mean in his authority.
 * @param data of the ConfigMap
 * @param pins as `publicKeyHash` writes them; none: any authority will do
 * @throws ConfigError with what does not fit
 */
export function verifyClusterInfo(
  data: Readonly<Record<string, string>>,
  token: BootstrapToken,
  pins: readonly string[],
): ClusterInfo {
  const { kubeconfig = '' } = data;
  if (!isSignedBy(token, kubeconfig, signatureBy(token, data) ?? ''))
    throw new ConfigError(
      `the cluster-info ConfigMap is not signed with this token: the token secret is wrong, or this is a different server; ` +
        `"flotilla token create --print-join-command" on a control plane prints the right command`,
    );
  const info = parseClusterInfo(data);
  const hash = publicKeyHash(info.ca);
  if (pins.length > 0 && !pins.includes(hash))
    throw new ConfigError(
      `--discovery-token-ca-cert-hash: the hash of the cluster CA is ${hash}, not ${pins.join(' or ')}; this is another cluster, or the hash was ` +
        'mistyped: "flotilla token create --print-join-command" on a control plane prints the right command',
    );
  return info;
}

function isSignedBy({ secret }: BootstrapToken, content: string, signature: string): boolean {
  const [header = '', , given = ''] = signature.split('.');
  const signed = `${header}.${Buffer.from(content).toString('base64url')}`;
  const expected = createHmac('sha256', secret).update(signed).digest();
  const actual = Buffer.from(given, 'base64url');
  return actual.length === expected.length && timingSafeEqual(actual, expected);
}

/** @param data of the ConfigMap, from whoever is trusted @throws ConfigError */
export function parseClusterInfo(
  { kubeconfig = '' }: Readonly<Record<string, string>>,
  source = 'kube-public/cluster-info',
): ClusterInfo {
  const config = parseConfig(kubeconfig, { allowsDuplicates: true }) as {
    readonly clusters?: readonly { readonly cluster?: Readonly<Record<string, string | undefined>> }[];
  } | null; // of whoever makes the cluster
  const { server, 'certificate-authority-data': authority } = config?.clusters?.[0]?.cluster ?? {};
  if (server === undefined || authority === undefined)
    throw new ConfigError(`${source} has no server with certificate-authority-data`);
  return { server, ca: Buffer.from(authority, 'base64').toString() };
}
