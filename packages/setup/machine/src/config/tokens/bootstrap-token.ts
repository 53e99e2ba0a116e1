import type { Persisted, Secret } from '@flotilla/api';
import { ConfigError, parseDuration } from '@flotilla/process';

/**
 * A bootstrap token, `id.secret`: a joining machine's credential until it has a certificate. The ID
 * is public.
 */
export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}

export interface TokenOptions {
  readonly description: string;
  /** What the token may be used for: `authentication`, `signing` or both. */
  readonly usages: readonly string[];
  readonly groups: readonly string[];
  /** Undefined if the token never expires. */
  readonly expiresMs: number | undefined;
}

export const tokenNamespace = 'kube-system';
export const tokenSecretType = 'bootstrap.kubernetes.io/token';
/**
 * The group that node bootstrap tokens authenticate into. The roles for joining are bound to it.
 */
export const nodeTokenGroup = 'system:bootstrappers:kubeadm:default-node-token';
export const tokenUsages = ['signing', 'authentication'] as const;

const tokenPattern = '[a-z0-9]{6}.[a-z0-9]{16}';
const tokenFormat = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const groupFormat = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;
const letters = 'abcdefghijklmnopqrstuvwxyz0123456789';

/** @throws ConfigError */
export function parseToken(text: string): BootstrapToken {
  const [, id, secret] = tokenFormat.exec(text) ?? [];
  if (id === undefined || secret === undefined)
    throw new ConfigError(`the token "${text}" is not of the form "${tokenPattern}"; create one with "flotilla token create"`);
  return { id, secret };
}

/**
 * Builds a bootstrap token, `id.secret`.
 * @param bytes more than 22 random bytes; those that would cause modulo bias are discarded
 * @throws RangeError if too few remain
 */
export function generateToken(bytes: Uint8Array): string {
  const unbiasedBelow = 256 - (256 % letters.length);
  const characters = [...bytes].filter((byte) => byte < unbiasedBelow).map((byte) => letters[byte % letters.length]);
  if (characters.length < 22) throw new RangeError('not enough random bytes');

  const id = characters.slice(0, 6).join('');
  const secret = characters.slice(6, 22).join('');
  return `${id}.${secret}`;
}

/** @throws ConfigError for an unknown usage or a malformed group */
export function checkTokenOptions({ usages, groups }: Pick<TokenOptions, 'usages' | 'groups'>): void {
  const unknown = usages.find((usage) => !(tokenUsages as readonly string[]).includes(usage));
  if (unknown !== undefined) throw new ConfigError(`--usages: want signing and authentication, not "${unknown}"`);

  const malformed = groups.find((name) => !groupFormat.test(name));
  if (malformed !== undefined) throw new ConfigError(`--groups: "${malformed}" is not of the form "system:bootstrappers:…"`);
}

export function tokenSecret({ id, secret }: BootstrapToken, options: TokenOptions): Secret {
  const { description, usages, groups, expiresMs } = options;
  const texts: Record<string, string> = {
    'token-id': id,
    'token-secret': secret,
    ...(description !== '' && { description }),
    ...(expiresMs !== undefined && { expiration: `${new Date(expiresMs).toISOString().slice(0, 19)}Z` }),
    ...Object.fromEntries(usages.map((usage) => [`usage-bootstrap-${usage}`, 'true'])),
    ...(groups.length > 0 && { 'auth-extra-groups': groups.join(',') }),
  };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: tokenSecretName(id), namespace: tokenNamespace },
    type: tokenSecretType,
    data: Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')])),
  };
}

export function tokenSecretName(id: string): string {
  return `bootstrap-token-${id}`;
}

/** Describes a bootstrap token Secret for `token list`. */
export function describeToken({ data = {} }: Persisted<Secret>): TokenOptions & { readonly token: string } {
  const read = (key: string) => Buffer.from(data[key] ?? '', 'base64').toString();
  const expiration = read('expiration');
  return {
    token: `${read('token-id')}.${read('token-secret')}`,
    description: read('description'),
    usages: ['authentication', 'signing'].filter((usage) => read(`usage-bootstrap-${usage}`) === 'true'),
    groups: read('auth-extra-groups')
      .split(',')
      .filter((group) => group !== ''),
    expiresMs: expiration === '' ? undefined : Date.parse(expiration),
  };
}

/**
 * @param text a Go duration, such as `24h`
 * @returns milliseconds, or undefined if the flag is unset
 * @throws ConfigError
 */
export function readTtl(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  try {
    const ttlMs = parseDuration(text);
    if (ttlMs >= 0) return ttlMs;
  } catch {
    // An invalid duration is reported below.
  }
  throw new ConfigError(`${flag}: want a duration such as 24h or 30m, or 0, not "${text}"`);
}
