import { posix } from 'node:path';
import { type LazyAgent, requestWith } from '@flotilla/http';
import type { Dispatcher } from 'undici';

/** The maximum number of requests in a chain of redirects, as in Go's HTTP client. */
const requestsMax = 10;

/**
 * Posts to a webhook as client-go does: the path loses its trailing slash, and redirects that keep
 * the method are followed. Those to another host are not, because reviews contain secrets.
 * @param request `origin` is the address to dial, which for a Service is not that of `url`
 */
export async function post(
  agent: LazyAgent,
  url: URL,
  request: Pick<Dispatcher.RequestOptions, 'headers' | 'body' | 'signal'> & { readonly origin: string },
): Promise<Dispatcher.ResponseData> {
  let path = posix.resolve(url.pathname) + url.search;
  for (let requests = 1; ; requests++) {
    const response = await requestWith(agent, { ...request, method: 'POST', path });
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
