import { errorMessage, type Logger } from '@flotilla/base';
import { isStoreError } from '@flotilla/mvcc';
import { encodeStatusMessage, GrpcError } from '@flotilla/protobuf/grpc-wire';
import { grpcCodeOf } from '../etcd/errors.js';
import { encodeHeaders } from './http2/hpack-encoder.js';

/** An HTTP-level error, for a request that is not valid gRPC. */
export class HttpError extends GrpcError {
  readonly httpStatus: number;

  constructor(httpStatus: number, message: string) {
    super('Internal', message);
    this.httpStatus = httpStatus;
  }
}

const contentType = ['content-type', 'application/grpc'] as const;

/** The headers of every response that has a body. */
export const responseHeaders: Buffer = encodeHeaders([[':status', '200'], contentType]);

/** The trailers of a successful call. */
export const okTrailers: Buffer = encodeHeaders([['grpc-status', '0']]);

/** The trailers-only response of a successful call without messages. */
export const okTrailersOnly: Buffer = encodeHeaders([[':status', '200'], contentType, ['grpc-status', '0']]);

/** Encodes the error trailers of a call whose response headers have been sent. */
export function errorTrailers(error: unknown, log: Logger): Buffer {
  return encodeHeaders(statusHeaders(error, log));
}

/** Encodes a trailers-only error response. */
export function errorTrailersOnly(error: unknown, log: Logger): Buffer {
  const status = error instanceof HttpError ? error.httpStatus : 200;
  return encodeHeaders([
    [':status', String(status)],
    contentType,
    ['grpc-accept-encoding', 'identity,gzip'],
    ...statusHeaders(error, log),
  ]);
}

function statusHeaders(error: unknown, log: Logger): readonly (readonly [string, string])[] {
  return [
    ['grpc-status', String(codeOf(error, log))],
    ['grpc-message', encodeStatusMessage(error instanceof GrpcError ? error.details : errorMessage(error))],
  ];
}

/** Returns the gRPC status code of an error. Unexpected errors are logged. */
function codeOf(error: unknown, log: Logger): number {
  if (!isStoreError(error) && !(error instanceof GrpcError)) log.error({ err: error }, 'gRPC request failed unexpectedly');
  return grpcCodeOf(error);
}
