import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { endToEndHeaderList, type HeaderList } from '@flotilla/http';
import { changeHeaders, type HttpRewrite } from './change.ts';
import { connectionAddress, forwardedRequests } from './client-address.ts';

/** The request headers that the gateway sets itself. */
const ownFields: ReadonlySet<string> = new Set([
  'host',
  'via',
  'x-real-ip',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-proto',
]);
const isOwnField = (name: string): boolean => ownFields.has(name);
const pseudonym = 'flotilla-gateway';

/** The request headers for a pod, with X-Forwarded-*, X-Real-IP and Via added. */
export function requestHeaders(request: IncomingMessage, change?: HttpRewrite): HeaderList {
  const { headers, httpVersion } = request;
  const peer = connectionAddress(request);
  const forwarded = forwardedRequests.get(request);
  const host = hostOf(request);
  const before = headers['x-forwarded-for'];
  const list = endToEndHeaderList(headers, isOwnField);
  list.push('host', change?.host ?? host, 'x-real-ip', forwarded?.client ?? peer, 'x-forwarded-host', forwarded?.host ?? host);
  list.push('x-forwarded-for', before === undefined ? peer : `${String(before)}, ${peer}`);
  list.push('x-forwarded-proto', schemeOf(request));
  list.push('via', `${headers.via === undefined ? '' : `${headers.via}, `}${httpVersion} ${pseudonym}`);
  return change === undefined ? list : changeHeaders(list, change.request);
}

/** A response's headers for the client. */
export function responseHeaders(headers: IncomingHttpHeaders, change?: HttpRewrite): HeaderList {
  const list = endToEndHeaderList(headers);
  return change === undefined ? list : changeHeaders(list, change.response);
}

/** A response's trailers for the client. */
export function responseTrailers(trailers: IncomingHttpHeaders, omits?: (name: string) => boolean): HeaderList {
  const list = joinRepeated(endToEndHeaderList(trailers, omits));
  return list.map((item) => (Array.isArray(item) ? item.map(withoutPadding) : withoutPadding(item)));
}

/** Removes trailing spaces and tabs, which HTTP/2 forbids. `trimEnd` would also remove the byte 0xA0 of a UTF-8 sequence. */
export function withoutPadding(text: string): string {
  let end = text.length;
  while (text[end - 1] === ' ' || text[end - 1] === '\t') end--;
  return text.slice(0, end);
}

/** Joins the values of repeated headers in place. Node's HTTP/2 rejects repeats of many, such as `x-content-type-options`. */
export function joinRepeated(list: HeaderList): HeaderList {
  for (let at = 0; at < list.length; at += 2) {
    const value = list[at + 1];
    if (Array.isArray(value) && list[at] !== 'set-cookie' && list[at] !== 'www-authenticate') list[at + 1] = value.join(', ');
  }
  return list;
}

/** The scheme that the client used, which a trusted proxy may have reported. */
export function schemeOf(request: IncomingMessage): 'http' | 'https' {
  // Only TLS sockets have `encrypted`.
  return forwardedRequests.get(request)?.scheme ?? ((request.socket as Partial<TLSSocket>).encrypted === true ? 'https' : 'http');
}

/** The host and port that the client used, for redirects. Routing uses `hostOf`. */
export function publicHostOf(request: IncomingMessage): string {
  return forwardedRequests.get(request)?.host ?? hostOf(request);
}

/** The values of a cookie. A client sends several if their paths differ. */
export function cookiesOf({ headers: { cookie = '' } }: IncomingMessage, name: string): readonly string[] {
  return cookie
    .split(';')
    .map((pair) => pair.trim())
    .filter((pair) => pair.startsWith(`${name}=`))
    .map((pair) => pair.slice(name.length + 1));
}

/** The client's Host or `:authority` header, including any port. */
export function hostOf({ headers }: IncomingMessage): string {
  return headers.host ?? String(headers[':authority'] ?? '');
}

/** The number of Flotilla gateways in the Via header, for loop detection. */
export function hopsOf({ headers: { via } }: IncomingMessage): number {
  return via === undefined ? 0 : via.split(pseudonym).length - 1;
}
