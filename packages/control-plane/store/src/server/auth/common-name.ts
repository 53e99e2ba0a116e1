import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { verifiedSubject } from '@flotilla/base';

/** @returns the common name of the client certificate, if the listener has verified one */
export function commonNameOf(socket: Duplex): string | undefined {
  if (!(socket instanceof TLSSocket)) return undefined;
  const { CN: names } = verifiedSubject(socket) ?? {};
  return Array.isArray(names) ? names.at(-1) : names; // of several common names, use the last, as Go servers do
}
