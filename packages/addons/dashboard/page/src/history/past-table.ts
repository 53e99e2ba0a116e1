import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { apiPath, isPods, type Resource } from '../api/resources.ts';
import { useLoad } from '../api/use-poll.ts';
import { withCrashStatus } from '../tables/crash-status.ts';
import { readTable } from '../tables/table-pages.ts';
import type { Column, Row, ShownTable } from '../tables/table-rows.ts';
import { exactRevisionQuery, type Moment, momentAt } from './history.ts';

/** The server-side Table of one kind at an earlier time. */
export class PastTable implements ShownTable {
  readonly version = signal(0);
  readonly error = signal<string | undefined>(undefined);
  readonly loaded = signal(false);
  readonly moment = signal<Moment | undefined>(undefined);
  columns: readonly Column[] = [];
  readonly rows = new Map<string, Row>();

  async load(resource: Resource, namespace: string, askedMs: number, stop: AbortSignal): Promise<void> {
    try {
      const moment = await momentAt(askedMs);
      if (stop.aborted) return;
      this.moment.value = moment;
      const atMs = moment.isOldest ? moment.atMs : askedMs;

      // List without pagination, because a continue token for an old revision expires before that revision is compacted.
      await readTable(
        resource,
        namespace,
        { ...exactRevisionQuery(moment.revision), limit: '0' },
        stop,
        ({ columnDefinitions, rows }) => {
          this.columns = columnDefinitions ?? this.columns;
          for (const row of rows)
            this.rows.set(row.object.metadata.uid, isPods(resource) ? withCrashStatus(this.columns, row, atMs).row : row);
          this.version.value += 1;
        },
      );
      this.error.value = undefined;
      this.loaded.value = true;
    } catch (error) {
      if (!stop.aborted) this.error.value = error instanceof Error ? error.message : String(error);
      throw error;
    }
  }
}

export function usePastTable(resource: Resource, namespace: string, atMs: number): PastTable {
  const key = `${apiPath(resource, namespace)} ${atMs}`;
  const table = useMemo(() => new PastTable(), [key]);
  useLoad(key, (stop) => table.load(resource, namespace, atMs, stop));
  void table.version.value; // subscribes the component to changes
  return table;
}
