import { endToEndHeaders } from '@flotilla/http';
import type { Request } from '../message.js';

/** Headers that are meant for the API server itself, above all the client's credentials. @param name in lower case */
export function isOwnHeader(name: string): boolean {
  return /^(?:proxy-.*|host|authorization|impersonate-.*)$/.test(name);
}

/** The headers of a request as they are forwarded to a backend. */
export function forwardedHeaders({ headers, socket }: Request): Record<string, string | string[]> {
  const forwardedFor = [...[headers['x-forwarded-for'] ?? []].flat(), socket.remoteAddress ?? ''].join(', ');
  return { ...endToEndHeaders(headers, isOwnHeader), 'x-forwarded-for': forwardedFor };
}
