/** The gRPC status code names as Go prints them, indexed by number. */
export const names = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
] as const;

export type StatusCode = (typeof names)[number];

/** The number of each status code. The cast is safe, because every name becomes a key. */
export const statusNumbers = Object.fromEntries(names.map((name, number) => [name, number])) as Record<StatusCode, number>;

/** A failed call, formatted like Go's client: `rpc error: code = NotFound desc = …`. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  readonly code: StatusCode;
  /** The server's status message, or a description of the connection failure. */
  readonly details: string;

  constructor(code: StatusCode, details: string) {
    super(`rpc error: code = ${code} desc = ${details}`);
    this.code = code;
    this.details = details;
  }
}

export function connectionLost(): GrpcError {
  return new GrpcError('Unavailable', 'error reading from server: EOF');
}

/**
 * Converts a call's gRPC status to an error, or to undefined if it is OK.
 * @param headers the response's trailers, or its headers for a trailers-only response
 */
export function statusOf(headers: Readonly<Record<string, unknown>>): GrpcError | undefined {
  const status = headers['grpc-status'];
  if (status === undefined) return connectionLost();
  const code = names[Number(status)] ?? 'Unknown';
  return code === 'OK' ? undefined : new GrpcError(code, decodeStatusMessage(String(headers['grpc-message'] ?? '')));
}

/**
 * Encodes a `grpc-message`. It percent-encodes `%`, every UTF-8 byte that is not printable ASCII, and a space at
 * either end, where HTTP/2 forbids one (RFC 9113 §8.2.1).
 */
export function encodeStatusMessage(text: string): string {
  return text.replace(/[^ -$&-~]+|^ | $/g, (unsafe) => Array.from(Buffer.from(unsafe), percent).join(''));
}

function percent(byte: number): string {
  return `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
}

function decodeStatusMessage(message: string): string {
  try {
    return decodeURIComponent(message);
  } catch {
    return message; // Keep the raw message if it is not valid percent-encoding.
  }
}
