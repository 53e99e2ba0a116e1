import { type Status, StatusError, statusErrorFrom } from '@flotilla/api';

/**
 * Converts an error response to a StatusError. The body need not be a Status, since proxies and
 * starting servers send other content.
 */
export function statusErrorOf(code: number, body: string): StatusError {
  try {
    const parsed: unknown = JSON.parse(body);
    if (isStatus(parsed)) return statusErrorFrom(parsed, code);
  } catch {
    // Not JSON: use the text as the message.
  }
  const text = body.trim().slice(0, 1_000);
  return new StatusError(code, reasons[code] ?? '', text === '' ? `the server responded with HTTP status ${code}` : text);
}

export function isStatus(value: unknown): value is Status {
  // The cast is safe, because the value has just been checked to be an object.
  return typeof value === 'object' && value !== null && (value as { kind?: unknown }).kind === 'Status';
}

const reasons: Readonly<Record<number, string>> = {
  400: 'BadRequest',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'NotFound',
  405: 'MethodNotAllowed',
  409: 'Conflict',
  410: 'Gone',
  429: 'TooManyRequests',
  500: 'InternalError',
  503: 'ServiceUnavailable',
  504: 'Timeout',
};
