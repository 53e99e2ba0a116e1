import { createHash } from 'node:crypto';
import type { KubernetesObject } from '@flotilla/api';
import { supportedHash } from '@flotilla/gateway/site-checks';
import { textAt } from '@flotilla/records';
import { compareSync, encodeBase64, hashSync, truncates } from 'bcryptjs';
import { secretOf } from './manifest.ts';
import { type Context, type Member, ownValue } from './member.ts';
import { findLive } from './running.ts';
import type { SiteKeys } from './site-keys.ts';

/** The gateway computes a hash for each wrong password, on the thread that serves all sites. This takes about 20 ms. */
const hashPrefix = '$2b$08$';
const saltBytes = 16;
/** Also the schemes that the gateway lacks, so that no hash is taken for the password itself. */
const anyHash = /^(?:\$(?:apr1|2[a-z]?|[156y]|argon2\w*)\$|\{S?SHA\})/;
const hashAdvice =
  'has a hash that the gateway cannot check; use the password itself, or "htpasswd -B" with a cost of at most 12';

/** @returns the Secret with the htpasswd file of a service's sites, if it has one of those keys */
export function passwordsOf({ facts }: Context, { name, label }: Member, keys: SiteKeys): KubernetesObject | undefined {
  if (!keys.has('passwords') && !keys.has('password_file')) return undefined;
  for (const use of ownValue(facts.uses, name) ?? [])
    if (use.key === 'passwords' && facts.unset.includes(use.name))
      keys.refuse('passwords', `uses the variable ${use.name}, which is not set; set it, as in .env`);

  const secretName = `${label}-passwords`;
  const stored = new Map(
    entriesOf(Buffer.from(textAt(findLive(facts, 'Secret', secretName), 'data', 'auth') ?? '', 'base64').toString()),
  );
  const hashOf = (user: string, password: string) => {
    // With a new salt, each release would change the Secret.
    const earlier = stored.get(user);
    if (earlier?.startsWith(hashPrefix) && supportedHash.test(earlier) && compareSync(password, earlier)) return earlier;
    const salt = createHash('sha256').update(facts.newVersion()).digest();
    return hashSync(password, hashPrefix + encodeBase64(salt, saltBytes));
  };

  const hashes = new Map(hashesInFile(keys));
  for (const [user, password] of keys.mapping('passwords', '{ staff: $STAFF_PASSWORD }', /* needsText */ true)) {
    const problem = hashes.has(user) ? 'is in password_file too; remove one of them' : problemOf(user, password);
    if (problem !== undefined) keys.refuse(['passwords', user], problem);
    else hashes.set(user, anyHash.test(password) ? password : hashOf(user, password));
  }
  const lines = [...hashes].map(([user, hash]) => `${user}:${hash}\n`);
  return secretOf(secretName, new Map([['auth', lines.join('')]]), {});
}

function problemOf(user: string, password: string): string | undefined {
  if (!/^[^\s:#][^\s:]*$/.test(user)) return 'is no user name, which has neither spaces nor colons';
  if (/\p{Cc}/u.test(password)) return 'has a line break or another control character, which no visitor can type; remove it';
  if (anyHash.test(password)) return supportedHash.test(password) ? undefined : hashAdvice;
  return truncates(password) ? 'is longer than the 72 bytes that count in its hash; shorten it' : undefined;
}

function hashesInFile(keys: SiteKeys): readonly (readonly [string, string])[] {
  const text = keys.file('password_file');
  if (text === undefined) return [];

  const entries = entriesOf(text);
  if (entries.length === 0) keys.refuse('password_file', 'has no users; add one with "htpasswd -B"');
  if (!entries.every(([, hash]) => anyHash.test(hash) && supportedHash.test(hash)))
    keys.refuse(
      'password_file',
      'has a line that is not USER:HASH with a hash that the gateway can check; write it with "htpasswd -B" and a cost of at most 12',
    );
  // The gateway takes a user's first line.
  return entries.filter(([user], index) => entries.findIndex(([other]) => other === user) === index);
}

function entriesOf(htpasswd: string): readonly (readonly [user: string, hash: string])[] {
  const lines = htpasswd.split('\n').map((line) => line.trim());
  return lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const [user = '', hash = ''] = line.split(':');
      return [user, hash];
    });
}
