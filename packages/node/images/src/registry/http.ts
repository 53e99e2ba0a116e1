import { networkErrorText } from '@flotilla/base';
import type { Dispatcher } from 'undici';
import { ImageError } from '../image-error.js';
import { redirectsMax } from '../limits.js';

export interface Request {
  readonly method: 'GET' | 'HEAD' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  /** The `Authorization` header. It is not forwarded when a registry redirects to another origin. */
  readonly authorization: string | undefined;
  /** The request body. It contains credentials, so a request with a body does not follow cross-origin redirects. */
  readonly body?: string;
  readonly signal: AbortSignal | undefined;
}

const transientCodes = new Set(['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET', 'UND_ERR_BODY_TIMEOUT', 'UND_ERR_HEADERS_TIMEOUT']);

/**
 * Sends a request and follows redirects.
 * @returns the last response, its body unread
 * @throws ImageError `Unavailable`
 */
export async function send(
  from: URL,
  { method, headers, authorization, body, signal }: Request,
  dispatcher: Dispatcher,
): Promise<Dispatcher.ResponseData> {
  let url = from;
  const failed = () => `failed to do request: ${method === 'POST' ? 'Post' : 'Get'} "${url.origin}${url.pathname}"`;
  for (let redirects = 0; redirects <= redirectsMax; redirects++) {
    const all = { 'user-agent': 'flotilla', ...headers, ...(authorization && url.origin === from.origin && { authorization }) };
    const target = { origin: url.origin, path: url.pathname + url.search };
    const response = await dispatcher
      .request({ ...target, method, headers: all, body: body ?? null, signal: signal ?? null })
      .catch((error: unknown) => {
        signal?.throwIfAborted();
        throw networkFailure(failed(), error);
      });
    const { location } = response.headers;
    if (![301, 302, 303, 307, 308].includes(response.statusCode) || typeof location !== 'string') return response;
    url = new URL(location, url);
    if (body !== undefined && url.origin !== from.origin) return response;
    await response.body.dump();
  }
  throw new ImageError('Unavailable', `${failed()}: stopped after ${redirectsMax} redirects`);
}

export function networkFailure(what: string, error: unknown): ImageError {
  const isTransient = transientCodes.has((error as NodeJS.ErrnoException | undefined)?.code ?? '');
  return new ImageError('Unavailable', `${what}: ${networkErrorText(error)}`, isTransient);
}

/** Thrown when a server responds that it is overloaded, unavailable or rate limiting. */
export class ServerBusyError extends ImageError {
  readonly #retryAfter: string;

  constructor(message: string, { headers }: Dispatcher.ResponseData) {
    super('Unavailable', message, true);
    this.#retryAfter = String(headers['retry-after'] ?? 0);
  }

  static matches({ statusCode }: Dispatcher.ResponseData): boolean {
    return statusCode === 408 || statusCode === 429 || statusCode >= 500;
  }

  /** Returns the delay that the `Retry-After` header specifies in seconds or as a date, or 0 if there is none. */
  retryAfterMs(nowMs: number): number {
    return /^\d+$/.test(this.#retryAfter) ? Number(this.#retryAfter) * 1_000 : Date.parse(this.#retryAfter) - nowMs || 0;
  }
}
