import { posix } from 'node:path';
import { keepConnection } from '@flotilla/http';
import type { HttpClient } from '@flotilla/http/dial';
import type { Dispatcher } from 'undici';

/** The maximum number of requests in a chain of redirects, as in Go's HTTP client. */
const requestsMax = 10;

export interface Post {
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body: string;
  readonly signal?: AbortSignal;
  /** The address to dial, if it is not that of the URL, as for a Service. */
  readonly origin?: string;
  readonly keepsTrailingSlash?: boolean;
}

/**
 * Posts to a webhook as client-go does: the path loses its trailing slash, and redirects that keep
 * the method are followed. Those to another host are not, because reviews contain secrets.
 */
export async function post(
  client: HttpClient,
  url: URL,
  { keepsTrailingSlash, ...request }: Post,
): Promise<Dispatcher.ResponseData> {
  let path = (keepsTrailingSlash ? url.pathname : posix.resolve(url.pathname)) + url.search;
  for (let requests = 1; ; requests++) {
    const response = await client.request({ ...keepConnection, origin: url.origin, ...request, method: 'POST', path });
    const next = redirectOf(response, url.origin + path);
    if (next?.origin !== url.origin || requests === requestsMax) return response;
    await response.body.dump();
    path = next.pathname + next.search;
  }
}

function redirectOf({ statusCode, headers: { location } }: Dispatcher.ResponseData, from: string): URL | undefined {
  if ((statusCode !== 307 && statusCode !== 308) || typeof location !== 'string') return undefined;
  return URL.canParse(location, from) ? new URL(location, from) : undefined;
}
