import { hasReason, StatusError } from '@flotilla/api';

/**
 * Whether a 404 is about the named object. An API server that does not serve the resource also
 * responds with 404, which says nothing about the object.
 */
export function isObjectNotFound(error: unknown, name: string): boolean {
  return error instanceof StatusError && error.reason === 'NotFound' && error.details?.name === name;
}

/**
 * Ignores NotFound from a request for an object that may have been deleted.
 * @returns undefined on NotFound
 */
export async function unlessNotFound<T>(write: Promise<T>): Promise<T | undefined> {
  try {
    return await write;
  } catch (error) {
    if (hasReason(error, 'NotFound')) return undefined;
    throw error;
  }
}
