import { type Definition, StatusError } from '@flotilla/api';

/**
 * Whether the error is a NotFound for this object. Admission may also fail with NotFound for a
 * different object, such as the namespace.
 */
export function isMissing(error: unknown, { plural }: Definition, name: string): boolean {
  if (!(error instanceof StatusError) || error.reason !== 'NotFound') return false;
  return error.details?.kind === plural && error.details.name === name;
}
