import { request as httpRequest, type IncomingHttpHeaders } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { networkErrorText, parseAddress, urlHost } from '@flotilla/base';
import type { SiteAddress } from './addresses.ts';

/** A firewall drops the packets, and a workstation behind one should not wait long for that. */
const connectTimeoutMs = 1_000;
const responseTimeoutMs = 10_000;
/** A page may redirect to itself a few times, as to set a cookie and then to test it. */
const triesMax = 5;
/** As in browsers. */
const redirectsMax = 20;
const redirectStatuses: readonly unknown[] = [301, 302, 303, 307, 308];

export interface Answer {
  readonly status?: number | undefined;
  /** Why there is no status. */
  readonly failure?: string;
  /** Whether the connection was accepted, but no response came in time. */
  readonly hangs?: boolean;
  /** The URL to which the redirects keep returning. */
  readonly loopsAt?: string;
}

type Reply = Answer & { readonly headers?: IncomingHttpHeaders };

/** Requests a URL as a visitor would, but at the address that the cluster gives, so that DNS and a CDN do not matter. */
export async function visit({ url, address, innerAddress, httpsPort }: SiteAddress, signal: AbortSignal): Promise<Answer> {
  const answer = await follow(new URL(url), address, httpsPort, signal);
  return answer.status === undefined && !answer.hangs && innerAddress !== undefined
    ? follow(new URL(url), innerAddress, httpsPort, signal)
    : answer;
}

/** The first answer. Redirects are followed only to find a loop, and to no other origin than the same host's HTTPS. */
async function follow(start: URL, address: string, httpsPort: number | undefined, signal: AbortSignal): Promise<Answer> {
  const cookies = new Map<string, string>();
  const visited = [start.href];
  const first = await visitAt(start, address, '', signal);
  const { headers: _, ...answer } = first;

  for (let { status, headers = {} } = first; visited.length < redirectsMax;) {
    const url = headers.location === undefined ? null : URL.parse(headers.location, visited.at(-1));
    if (!redirectStatuses.includes(status) || url === null) break;
    const secureOrigin = httpsPort === undefined ? undefined : new URL(`https://${start.hostname}:${httpsPort}`).origin;
    // A program does not know the port of a local cluster.
    if (secureOrigin !== undefined && url.origin === `https://${start.hostname}`) url.port = String(httpsPort);
    if (![start.origin, secureOrigin].includes(url.origin)) break;
    Object.assign(url, { hash: '', username: '', password: '' });
    if (visited.filter((href) => href === url.href).length >= triesMax) return { ...answer, loopsAt: url.href };

    for (const line of headers['set-cookie'] ?? []) {
      const [pair = ''] = line.split(';');
      cookies.set(pair.replace(/=.*/s, ''), pair);
    }
    visited.push(url.href);
    ({ status, headers = {} } = await visitAt(url, address, [...cookies.values()].join('; '), signal));
  }
  return answer;
}

function visitAt(url: URL, address: string, cookie: string, signal: AbortSignal): Promise<Reply> {
  const name = urlHost(url);
  const options = {
    hostname: address,
    headers: { host: url.host, 'user-agent': 'flotilla-deploy', ...(cookie !== '' && { cookie }) },
    servername: parseAddress(name) === undefined ? name : '',
    // Only the site's own cookies are sent, and no content is read. A new site has no certificate yet.
    rejectUnauthorized: false,
    agent: false,
    timeout: connectTimeoutMs,
    signal,
  };

  return new Promise((resolve) => {
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, (response) => {
      resolve({ status: response.statusCode, headers: response.headers });
      response.destroy();
    });
    // This takes effect once the socket is connected.
    request.setTimeout(responseTimeoutMs);
    request.on('timeout', () => {
      resolve({ failure: 'timed out', hangs: request.socket?.connecting === false });
      request.destroy();
    });
    request.on('error', (error) => resolve({ failure: networkErrorText(error) }));
    request.end();
  });
}
