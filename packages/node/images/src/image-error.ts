import { ConfigError } from '@flotilla/base';

/** The gRPC status codes that a CRI runtime would return for image errors. */
export type ImageErrorCode =
  'InvalidArgument' | 'NotFound' | 'PermissionDenied' | 'Unavailable' | 'FailedPrecondition' | 'ResourceExhausted' | 'DataLoss';

/** An expected image failure. `message` matches containerd's where it has an equivalent. */
export class ImageError extends ConfigError {
  override readonly name = 'ImageError';
  readonly code: ImageErrorCode;
  /** True if a retry may succeed, as after a broken connection or an error from an overloaded registry. */
  readonly isTransient: boolean;

  constructor(code: ImageErrorCode, message: string, isTransient = false) {
    super(message);
    this.code = code;
    this.isTransient = isTransient;
  }
}

/** File system errors that are expected failures, not bugs. */
const fileErrorCodes: Readonly<Record<string, ImageErrorCode>> = {
  ENOSPC: 'ResourceExhausted',
  EDQUOT: 'ResourceExhausted',
  ENOENT: 'NotFound',
  EACCES: 'PermissionDenied',
  EPERM: 'PermissionDenied',
  EROFS: 'FailedPrecondition',
};

/** Prefixes an expected error's message with context. Other errors are returned unchanged. */
export function withContext(context: string, error: unknown): unknown {
  if (error instanceof ImageError) return new ImageError(error.code, `${context}: ${error.message}`, error.isTransient);
  const { code, message } = (error ?? {}) as NodeJS.ErrnoException;
  const known = code === undefined ? undefined : fileErrorCodes[code];
  return known === undefined ? error : new ImageError(known, `${context}: ${message}`);
}
