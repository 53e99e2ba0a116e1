import { isStoreError, type StoreError, type StoreErrorCode } from '@flotilla/mvcc';
import { GrpcError, type StatusCode, statusNumbers } from '@flotilla/protobuf/grpc-wire';

/** Maps store errors to the gRPC codes that etcd uses for them (`rpctypes/error.go`). */
const codes: Readonly<Record<StoreErrorCode, StatusCode>> = {
  compacted: 'OutOfRange',
  'future-revision': 'OutOfRange',
  unavailable: 'Unavailable',
  'unknown-outcome': 'Unavailable',
  'no-space': 'ResourceExhausted',
  corrupt: 'DataLoss',
  'too-large': 'InvalidArgument',
  'too-many-requests': 'ResourceExhausted',
  'lease-not-found': 'NotFound',
  'member-not-found': 'NotFound',
  'lease-exists': 'FailedPrecondition',
  'lease-ttl-too-large': 'OutOfRange',
  'key-not-found': 'InvalidArgument',
  'failed-precondition': 'FailedPrecondition',
  'permission-denied': 'PermissionDenied',
  unauthenticated: 'Unauthenticated',
  'auth-old-revision': 'InvalidArgument',
  unclassified: 'Unknown',
  invalid: 'InvalidArgument',
  cancelled: 'Canceled',
};

export function grpcCode(code: StoreErrorCode): number {
  return statusNumbers[codes[code]];
}

/** The status code that a gRPC client receives when its call fails with `error`. */
export function grpcCodeOf(error: unknown): number {
  if (isStoreError(error)) return grpcCode(error.code);
  return error instanceof GrpcError ? statusNumbers[error.code] : statusNumbers.Internal;
}

/** Formats an error as grpc-go does. etcd uses this form in a watch's `cancel_reason`. */
export function rpcErrorText({ code, message }: StoreError): string {
  return new GrpcError(codes[code], message).message;
}
