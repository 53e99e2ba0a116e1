import { hasReason, ignoreNotFound, type Persisted } from '@flotilla/api';
import type { ApiClient } from '@flotilla/client';
import type { Named } from './objects.js';
import type { Redactor } from './redact.js';

/** What all parts of one release share. */
export interface Session {
  readonly client: ApiClient;
  /** The host in the API's address. */
  readonly apiHost: string;
  readonly signal: AbortSignal;
  /** The release's main namespace. */
  readonly home: string;
  /** The limit of each wait. */
  readonly timeoutMs: number;
  readonly redactor: Redactor;
  print(line: string): void;
  /** Formats a `flotilla` command for the same cluster. */
  command(...words: readonly string[]): string;
}

/** For `catch`: rethrows every error but Forbidden. */
export function ignoreForbidden(error: unknown): undefined {
  if (!hasReason(error, 'Forbidden')) throw error;
}

export function readLive({ client, signal }: Session, { type, name, namespace }: Named): Promise<Persisted | undefined> {
  return client.resource(type).get(name, { namespace, signal }).catch(ignoreNotFound);
}
