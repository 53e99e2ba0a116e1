import { type FieldError, invalid } from '../errors/field-error.js';

/** Rejects `..` segments, which could escape a volume. */
export function validateNoBacksteps(path: string, field: string): FieldError[] {
  return path.split('/').includes('..') ? [invalid(field, path, "must not contain '..'")] : [];
}

/** Requires a relative path without `..` segments. */
export function descendingPath(path: string, field: string): FieldError[] {
  return [
    ...(path.startsWith('/') ? [invalid(field, path, 'must be a relative path')] : []),
    ...validateNoBacksteps(path, field),
  ];
}

/**
 * Validates a file path in a volume that the kubelet populates. The kubelet reserves names that
 * start with `..`.
 */
export function projectedPath(path: string, field: string): FieldError[] {
  const reserved = path.startsWith('..') && !path.startsWith('../') && path !== '..';
  return [...descendingPath(path, field), ...(reserved ? [invalid(field, path, "must not start with '..'")] : [])];
}
