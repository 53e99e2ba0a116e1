import { errorMessage } from '@flotilla/base';
import { type ApiClient, isTransientError } from '@flotilla/client';
import { entryOf, lastingWorkloadsOf, type Named, readRecordInPlace } from '@flotilla/records';
import type { Members } from './members.ts';
import { RecordCache } from './record-cache.ts';

export interface Released {
  readonly workloads: readonly Named[];
  /** Why they are not known. */
  readonly gap?: string;
}

const cache = new RecordCache<Released>();

/** The workloads of the good release that is in place. There are none while a later one is unfinished or has left changes. */
export function releasedWorkloads(client: ApiClient, members: Members, signal: AbortSignal): Promise<Released> {
  const unread = (error: unknown): Released => ({
    workloads: [],
    gap: `It could not be checked, because the record of its release cannot be read: ${errorMessage(error)}`,
  });
  const read = async (): Promise<Released> => {
    try {
      const record = await readRecordInPlace({ client, signal }, members, members.records);
      return { workloads: lastingWorkloadsOf(record).map((one) => entryOf(one, 'withheld')) };
    } catch (error) {
      if (isTransientError(error) || signal.aborted) throw error;
      return unread(error);
    }
  };
  return cache.get(client, members, members.records, read).catch(unread);
}
