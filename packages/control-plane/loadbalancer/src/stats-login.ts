import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { ConfigError } from '@flotilla/process';

export interface Login {
  readonly user: string;
  readonly password: string;
}

/**
 * Parses `user:password` credentials for the stats page.
 * @throws ConfigError
 */
export function readLogin(where: string, text: string): Login {
  const colon = text.indexOf(':');
  if (colon < 1) throw new ConfigError(`${where}: want user:password`);
  return { user: text.slice(0, colon), password: text.slice(colon + 1) };
}

/** Checks HTTP basic authentication. Without logins, access is public. */
export function mayReadStats({ headers }: IncomingMessage, logins: readonly Login[]): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  const matches = ({ user, password }: Login) =>
    timingSafeEqual(hash(headers.authorization ?? ''), hash(`Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`));
  return logins.length === 0 || logins.some(matches);
}
