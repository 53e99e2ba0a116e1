import { createHash, timingSafeEqual } from 'node:crypto';
import type { Secret } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import { LocalReply } from '../forward/local-reply.ts';
import { credentialBytesMax, passwordChecksMax } from '../limits.ts';

interface User {
  readonly hash: string;
  /** Digest of the last correct password, so that the slow hash is computed once. */
  verified?: Buffer;
}

export const supportedHash = /^(?:\$(?:apr1|1)\$.{1,40}$|\$2[aby]\$(?:0[4-9]|1[0-2])\$[./A-Za-z0-9]{53}$|\{SHA\}|\{PLAIN\})/;

/** Verifies basic authentication against the htpasswd entries in Secrets. */
export class Passwords {
  readonly #secret: (key: string) => Secret | undefined;
  readonly #clock: Clock;
  readonly #parsed = { map: new WeakMap<Secret, Map<string, User>>(), file: new WeakMap<Secret, Map<string, User>>() };
  #queue: Promise<unknown> = Promise.resolve();
  /** Queued checks by Secret, so that brute-forcing one site does not lock out other sites. */
  readonly #queued = new Map<string, number>();

  constructor(secret: (key: string) => Secret | undefined, clock: Clock) {
    this.#secret = secret;
    this.#clock = clock;
  }

  problemOf(auth: BasicAuth): string | undefined {
    const users = this.#usersOf(auth);
    if (users === undefined) return `secret "${auth.secret}" not found`;
    if (users.size === 0) return `secret "${auth.secret}" has no users: put an htpasswd file under the key "auth"`;
    if ([...users.values()].every(({ hash }) => supportedHash.test(hash))) return undefined;
    return `secret "${auth.secret}" has users with an unsupported hash, who cannot log in: use htpasswd -m, or -B with a cost of at most 12`;
  }

  /**
   * @param header the request's Authorization header
   * @throws LocalReply
   */
  async verify(auth: BasicAuth, header = ''): Promise<boolean> {
    const users = this.#usersOf(auth);
    if (users === undefined) throw new LocalReply(503, 'this route is closed: see the events of its Ingress');
    const credentials = Buffer.from(/^basic +(\S+)$/i.exec(header)?.[1] ?? '', 'base64');
    const colon = credentials.indexOf(':');
    const user = colon < 0 ? undefined : users.get(credentials.toString('utf8', 0, colon));
    if (user === undefined || credentials.length > credentialBytesMax || !supportedHash.test(user.hash)) return false;
    const password = credentials.subarray(colon + 1);
    const isCached = () => user.verified !== undefined && timingSafeEqual(user.verified, digest(password));
    if (isCached()) return true;
    return this.#throttled(auth.secret, async () => {
      if (isCached()) return true;
      const isCorrect = timingSafeEqual(digest(await hashLike(user.hash, password)), digest(user.hash));
      if (isCorrect) user.verified = digest(password);
      return isCorrect;
    });
  }

  /** Hashing runs on the event loop: one check at a time, each followed by an equally long pause for other requests. */
  #throttled(key: string, check: () => Promise<boolean>): Promise<boolean> {
    const queued = this.#queued.get(key) ?? 0;
    if (queued >= passwordChecksMax) throw new LocalReply(429, 'too many login attempts', { 'retry-after': '1' });
    this.#queued.set(key, queued + 1);
    let startMs = 0;
    const result = this.#queue.then(() => {
      startMs = this.#clock.monotonicMs();
      return check();
    });
    const pause = () => {
      const left = (this.#queued.get(key) ?? 1) - 1;
      if (left === 0) this.#queued.delete(key);
      else this.#queued.set(key, left);
      return new Promise<void>((resolve) => this.#clock.after(this.#clock.monotonicMs() - startMs, resolve));
    };
    this.#queue = result.then(pause, pause);
    return result;
  }

  #usersOf({ secret: key, isMap }: BasicAuth): ReadonlyMap<string, User> | undefined {
    const secret = this.#secret(key);
    if (secret === undefined) return undefined;
    const cache = isMap ? this.#parsed.map : this.#parsed.file;
    if (!cache.has(secret)) cache.set(secret, parseUsers(secret, isMap));
    return cache.get(secret);
  }
}

function parseUsers({ data = {} }: Secret, isMap: boolean): Map<string, User> {
  const decode = (value = '') => Buffer.from(value, 'base64').toString();
  const lines = isMap ? Object.entries(data).map(([name, hash]) => `${name}:${decode(hash)}`) : decode(data['auth']).split('\n');
  const users = new Map<string, User>();
  for (const line of lines) {
    const [name = '', hash] = line.trim().split(':');
    if (hash !== undefined && !name.startsWith('#') && !users.has(name)) users.set(name, { hash });
  }
  return users;
}

/** Hashes a password with the scheme and salt of an existing hash. */
async function hashLike(hash: string, password: Buffer): Promise<string> {
  if (hash.startsWith('{PLAIN}')) return `{PLAIN}${password}`;
  if (hash.startsWith('{SHA}')) return `{SHA}${createHash('sha1').update(password).digest('base64')}`;
  if (hash.startsWith('$2')) return (await import('bcryptjs')).hash(password.toString(), hash.slice(0, 29));
  // The package is CommonJS, but its types declare an ES default export.
  const md5Crypt = (await import('apache-md5')).default as unknown as (password: string, salt: string) => string;
  return md5Crypt(password.toString('latin1'), hash);
}

function digest(data: Buffer | string): Buffer {
  return createHash('sha256').update(data).digest();
}

export interface BasicAuth {
  /** The `namespace/name` of the Secret that holds the password hashes. */
  readonly secret: string;
  /** If true, each key of the Secret is a user name. If false, its `auth` key holds an htpasswd file. */
  readonly isMap: boolean;
  readonly realm: string;
}
