import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { ContainerPort, HTTPGetAction } from '@flotilla/api';
import { networkErrorText, urlHost } from '@flotilla/base';
import { kubernetesRelease } from '@flotilla/process';
import { probeBodyBytesMax } from '../limits.js';
import { portNumber } from './port-number.js';

export interface HttpTarget {
  readonly host: string;
  readonly port: number;
  readonly path: string;
  readonly https: boolean;
  readonly headers: readonly (readonly [string, string])[];
}

export interface HttpAnswer {
  readonly code: number;
  /** Truncated to `probeBodyBytesMax`. */
  readonly body: string;
  readonly location: string | undefined;
}

/** As in Go's client, which gives up at the tenth redirect. */
const requestsMax = 10;
const redirects = new Set([301, 302, 303, 307, 308]);

/** @throws PortError if the container has no port with that name */
export function httpTarget(action: HTTPGetAction, podIp: string, ports: readonly ContainerPort[]): HttpTarget {
  const { host, port, path = '/', scheme = 'HTTP', httpHeaders = [] } = action;
  const headers = httpHeaders.map(({ name, value }): [string, string] => [name, value]);
  return { host: host || podIp, port: portNumber(port, ports), path, https: scheme === 'HTTPS', headers };
}

/**
 * Sends the GET request of a probe or hook. As in Kubernetes, certificates are not verified and
 * only redirects to the same host are followed.
 * @param agent the user agent: `kube-probe` or `kube-lifecycle`
 * @throws Error with the message that Go's HTTP client would give
 */
export async function httpGet(first: HttpTarget, agent: string, timeoutMs: number): Promise<HttpAnswer> {
  const signal = AbortSignal.timeout(Math.ceil(timeoutMs)); // accepts only integers
  let target = first;
  for (let requests = 1; ; requests++) {
    const answer = await getOnce(target, agent, signal);
    const next = redirectTarget(target, answer);
    if (next === undefined || next.host !== first.host) return answer;
    if (requests === requestsMax) throw new Error(`Get "${answer.location}": stopped after ${requestsMax} redirects`);
    target = next;
  }
}

function redirectTarget(from: HttpTarget, { code, location }: HttpAnswer): HttpTarget | undefined {
  if (!redirects.has(code) || location === undefined) return undefined;
  const url = new URL(location, urlOf(from));
  const https = url.protocol === 'https:';
  const port = Number(url.port) || (https ? 443 : 80);
  return { ...from, host: urlHost(url), port, path: url.pathname + url.search, https };
}

function getOnce(target: HttpTarget, agent: string, signal: AbortSignal): Promise<HttpAnswer> {
  const { host, port, https } = target;
  return new Promise((resolve, reject) => {
    const options = { host, port, path: absolute(target.path), headers: headersOf(target, agent), agent: false as const, signal };
    const onResponse = (response: IncomingMessage) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      const done = () => {
        request.destroy();
        const body = Buffer.concat(chunks).subarray(0, probeBodyBytesMax).toString();
        resolve({ code: response.statusCode ?? 0, body, location: response.headers.location });
      };
      response.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > probeBodyBytesMax) done();
      });
      response.on('end', done).on('error', done);
    };
    const request = https
      ? httpsRequest({ ...options, rejectUnauthorized: false }, onResponse)
      : httpRequest(options, onResponse);
    request.on('error', (error: NodeJS.ErrnoException) => {
      const reason = signal.aborted
        ? 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)'
        : networkErrorText(error, `${host}:${port}`);
      reject(new Error(`Get "${urlOf(target)}": ${reason}`, { cause: error }));
    });
    request.end();
  });
}

/** Custom headers replace the defaults, and may repeat. */
function headersOf({ headers }: HttpTarget, agent: string): Record<string, string | string[]> {
  const all: Record<string, string | string[]> = {
    'user-agent': `${agent}/${kubernetesRelease.series}`,
    accept: '*/*',
    connection: 'close',
  };
  const own = new Map<string, string[]>();
  for (const [name, value] of headers) own.set(name.toLowerCase(), [...(own.get(name.toLowerCase()) ?? []), value]);
  for (const [name, values] of own) all[name] = values.length === 1 ? (values[0] ?? '') : values;
  return all;
}

function urlOf({ host, port, path, https }: HttpTarget): string {
  return `${https ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}:${port}${absolute(path)}`;
}

function absolute(path: string): string {
  return path.startsWith('/') ? path : `/${path}`;
}
