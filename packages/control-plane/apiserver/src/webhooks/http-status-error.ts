import type { IncomingHttpHeaders } from 'node:http';

/** The limit on retries of a webhook that responds with Retry-After, as in client-go. */
const retryAfterAttemptsMax = 10;

/** A webhook's response with a status other than 2xx. */
export class HttpStatusError extends Error {
  readonly code: number;
  /** The delay from the Retry-After header of a 429 or 5xx response. Undefined for other responses. */
  readonly retryAfterMs: number | undefined;

  constructor(message: string, code: number, headers: IncomingHttpHeaders) {
    super(message);
    this.code = code;
    const seconds = String(headers['retry-after']);
    const isTemporary = code === 429 || code >= 500;
    this.retryAfterMs = isTemporary && /^\d{1,6}$/.test(seconds) ? Number(seconds) * 1_000 : undefined;
  }
}

/** Returns the retry delay if the webhook requested a retry with `Retry-After`. */
export function retryAfterMs(error: unknown, failures: number): number | undefined {
  return error instanceof HttpStatusError && failures <= retryAfterAttemptsMax ? error.retryAfterMs : undefined;
}
