import { createHmac } from 'node:crypto';
import { parseTime, type Secret } from '@flotilla/api';

/** The namespace and field selector of bootstrap token Secrets. */
export const tokenSecrets = { namespace: 'kube-system', fieldSelector: 'type=bootstrap.kubernetes.io/token' } as const;

export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}

function textOf({ data = {} }: Secret, name: string): string {
  return Buffer.from(data[name] ?? '', 'base64').toString();
}

/**
 * Returns the time at which a bootstrap token expires.
 * @returns Infinity if the token does not expire, undefined if its expiration is malformed
 */
export function expiryMs(secret: Secret): number | undefined {
  const text = textOf(secret, 'expiration');
  return text === '' ? Infinity : parseTime(text);
}

/**
 * Reads the bootstrap token from a Secret, for signing `cluster-info`.
 * @returns undefined if the Secret is malformed, misnamed, expired or not enabled for signing
 */
export function signingToken(secret: Secret, nowMs: number): BootstrapToken | undefined {
  const id = textOf(secret, 'token-id');
  const token = textOf(secret, 'token-secret');
  const valid =
    secret.metadata.name === `bootstrap-token-${id}` &&
    /^[a-z0-9]{6}$/.test(id) &&
    token !== '' &&
    (expiryMs(secret) ?? 0) > nowMs;
  return valid && textOf(secret, 'usage-bootstrap-signing') === 'true' ? { id, secret: token } : undefined;
}

/** Signs `content` with a bootstrap token. The result is a detached JWS: it omits the payload, which the verifier has. */
export function detachedSignature(content: string, { id, secret }: BootstrapToken): string {
  const encode = (text: string) => Buffer.from(text).toString('base64url');
  const header = encode(JSON.stringify({ alg: 'HS256', kid: id }));
  const signature = createHmac('sha256', secret)
    .update(`${header}.${encode(content)}`)
    .digest('base64url');
  return `${header}..${signature}`;
}
