import type { IncomingMessage } from 'node:http';

/**
 * Parses a request's path and query; the URL's host is a placeholder. A target that starts with
 * `//` is a path too, and one that does not start with `/` becomes `/`.
 */
export function requestUrl({ url = '/' }: Pick<IncomingMessage, 'url'>): URL {
  return new URL(`http://localhost${url.startsWith('/') ? url : '/'}`);
}
