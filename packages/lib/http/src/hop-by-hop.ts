import type { IncomingHttpHeaders } from 'node:http';

/** The hop-by-hop headers of RFC 9110, 7.6.1, and those that the proxy handles itself. */
const hopByHop: ReadonlySet<string> = new Set([
  'connection',
  'expect',
  'http2-settings',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);

/** Alternating names and values, which take half as long to build as an object. */
export type HeaderList = (string | string[])[];

/**
 * The headers that a proxy forwards: all but hop-by-hop headers, those that `Connection` names, and HTTP/2 pseudo-headers.
 * @param omits selects additional headers to drop, by lowercase name
 */
export function endToEndHeaderList(headers: IncomingHttpHeaders, omits?: (name: string) => boolean): HeaderList {
  const named = connectionOptions(headers);
  const kept: HeaderList = [];
  for (const name in headers) {
    const value = headers[name];
    if (value === undefined || hopByHop.has(name) || name.startsWith(':') || named.includes(name) || omits?.(name)) continue;
    kept.push(name, value);
  }
  return kept;
}

/** `endToEndHeaderList` as an object. */
export function endToEndHeaders(
  headers: IncomingHttpHeaders,
  omits?: (name: string) => boolean,
): Record<string, string | string[]> {
  return headerObject(endToEndHeaderList(headers, omits));
}

export function headerObject(list: HeaderList): Record<string, string | string[]> {
  return Object.fromEntries(Array.from({ length: list.length / 2 }, (_, i) => [list[2 * i], list[2 * i + 1]]));
}

function connectionOptions({ connection }: IncomingHttpHeaders): readonly string[] {
  if (connection === undefined || connection === 'keep-alive') return [];
  const names = String(connection)
    .toLowerCase()
    .split(/[\s,]+/);
  // Keep Content-Length even if `Connection` names it. Otherwise the next server could read the forwarded
  // body as another request.
  return names.filter((name) => name !== 'content-length');
}
