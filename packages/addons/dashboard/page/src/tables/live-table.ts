import { parseJson } from '@flotilla/api';
import { timerMsMax } from '@flotilla/base';
import { signal } from '@preact/signals';
import { ApiError, retryDelayMs, socket } from '../api/api.ts';
import { clusterNowMs } from '../api/cluster-clock.ts';
import { apiPath, isPods, type Resource } from '../api/resources.ts';
import { setStale } from '../api/stale-data.ts';
import { withCrashStatus } from './crash-status.ts';
import { eventTable, readTable, type TableEvent } from './table-pages.ts';
import type { Column, Row, ShownTable, Table } from './table-rows.ts';

/** The pause before a watch that has ended is resumed. */
const resumeMs = 500;
/** After this many watches that did not open, the table is listed again. That keeps it current, or shows the reason. */
const rejectedWatchesMax = 2;
/** The API server sends a bookmark every minute, so a watch that is silent for this long has lost its connection. */
const silenceMs = 150_000;
/** A table stays live for this long after its last view has closed, so that going back to a long list does not load it again. */
const lingerMs = 30_000;

/**
 * A live server-side Table of one kind: a paginated list, then a watch. Views of the same kind
 * share it.
 */
export class LiveTable implements ShownTable {
  readonly resource: Resource;
  readonly namespace: string;
  /** Incremented when the table changes, at most once per animation frame, so that views re-render. */
  readonly version = signal(0);
  readonly error = signal<string | undefined>(undefined);
  readonly loaded = signal(false);
  /** Whether `error` is a denial. */
  isForbidden = false;
  columns: readonly Column[] = [];
  readonly rows = new Map<string, Row>();
  #users = 0;
  #revision = '';
  #socket: WebSocket | undefined;
  #stop: AbortController | undefined;
  #linger: ReturnType<typeof setTimeout> | undefined;
  #frame = 0;
  #failures = 0;
  /** The browser's time at which the rows were last known to be current. */
  #currentMs: number | undefined;

  constructor(resource: Resource, namespace: string) {
    this.resource = resource;
    this.namespace = namespace;
  }

  /**
   * Subscribes to the table.
   * @returns a function that unsubscribes
   */
  use(): () => void {
    // Start over, so that a new view does not wait for the next retry.
    if (this.#users++ === 0 && this.error.peek() !== undefined) this.#forget();
    clearTimeout(this.#linger);
    if (this.#stop === undefined) {
      this.#stop = new AbortController();
      void this.#run(this.#stop.signal);
    }
    return () => {
      if (--this.#users > 0) return;
      this.#setStale(false);
      this.#linger = setTimeout(() => this.#forget(), lingerMs);
    };
  }

  #setStale(isStale: boolean): void {
    setStale(this, isStale && this.#users > 0 ? this.#currentMs : undefined);
  }

  /** Drops the rows with the watch. Stale rows would look current, and move under the pointer once a new watch catches up. */
  #forget(): void {
    this.#stop?.abort();
    this.#stop = undefined;
    this.#socket?.close();
    this.#revision = '';
    this.#failures = 0;
    this.#currentMs = undefined;
    this.isForbidden = false;
    this.rows.clear();
    this.loaded.value = false;
    this.error.value = undefined;
    this.#changed();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const delayMs = await this.#follow(signal).catch((error: unknown) => {
        if (signal.aborted) return 0;
        this.isForbidden = error instanceof ApiError && error.code === 403;
        this.error.value = error instanceof Error ? error.message : String(error);
        this.#revision = '';
        this.#setStale(true);
        const hasExpired = error instanceof ApiError && error.code === 410;
        return retryDelayMs(hasExpired ? undefined : error, this.#failures++);
      });
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  }

  /** @returns the pause before the next attempt */
  async #follow(signal: AbortSignal): Promise<number> {
    if (this.#revision === '') await this.#list(signal);
    const isWatchable = this.resource.verbs.includes('watch');
    const wasOpen = isWatchable && (await this.#watch(signal));
    if (signal.aborted) return 0;
    if (wasOpen) {
      this.#failures = 0;
      return resumeMs;
    }

    this.#setStale(isWatchable);
    if (!isWatchable || this.#failures >= rejectedWatchesMax) this.#revision = '';
    return retryDelayMs(undefined, this.#failures++);
  }

  async #list(signal: AbortSignal): Promise<void> {
    try {
      await this.#read({}, signal);
    } catch (error) {
      if (!(error instanceof ApiError && error.code === 410)) throw error;
      // A compaction has expired the continue token, and could do so on every retry.
      await this.#read({ limit: '0' }, signal);
    }
  }

  async #read(query: Readonly<Record<string, string>>, signal: AbortSignal): Promise<void> {
    const seen = new Set<string>();
    this.#revision = await readTable(this.resource, this.namespace, query, signal, (page) => {
      this.columns = page.columnDefinitions ?? this.columns;
      for (const row of page.rows) {
        this.#set(row);
        seen.add(row.object.metadata.uid);
      }
      this.#changed();
    });
    for (const uid of this.rows.keys()) if (!seen.has(uid)) this.rows.delete(uid);
    this.#currentMs = Date.now();
    this.#setStale(false);
    this.isForbidden = false;
    this.error.value = undefined;
    this.loaded.value = true;
    this.#changed();
  }

  /**
   * Watches until the connection closes.
   * @returns whether it had opened
   * @throws ApiError on an ERROR event, such as an expired resourceVersion, which requires a new
   *   list
   */
  #watch(signal: AbortSignal): Promise<boolean> {
    const query = new URLSearchParams({ watch: '1', allowWatchBookmarks: 'true', resourceVersion: this.#revision });
    if (isPods(this.resource)) query.set('includeObject', 'Object');
    return new Promise((resolve, reject) => {
      if (signal.aborted) return resolve(false);
      const opened = socket(`/table${apiPath(this.resource, this.namespace)}?${query}`);
      this.#socket = opened;
      let wasOpen = false;
      let silence: ReturnType<typeof setTimeout> | undefined;
      const expectMore = () => {
        clearTimeout(silence);
        silence = setTimeout(() => {
          // A dead connection takes long to close.
          Object.assign(opened, { onmessage: null, onclose: null }).close();
          resolve(wasOpen);
        }, silenceMs);
      };
      expectMore();
      opened.onopen = () => {
        wasOpen = true;
        this.#setStale(false);
        this.error.value = undefined;
      };
      opened.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => {
        expectMore();
        this.#currentMs = Date.now();
        const text = typeof data === 'string' ? data : new TextDecoder().decode(data);
        const event = parseJson(text) as TableEvent; // The cast is safe, because the watch requested the Table format.
        if (event.type === 'ERROR') {
          reject(new ApiError(event.object.code ?? 500, event.object.message ?? 'the watch has ended'));
          opened.close();
        } else this.#apply(event.type, eventTable(event.object));
      };
      opened.onclose = () => {
        clearTimeout(silence);
        if (wasOpen && !signal.aborted) this.#currentMs = Date.now();
        resolve(wasOpen);
      };
    });
  }

  #apply(type: TableEvent['type'], { metadata, columnDefinitions, rows }: Table): void {
    this.columns = columnDefinitions ?? this.columns;
    this.#revision = rows.at(-1)?.object.metadata.resourceVersion ?? metadata?.resourceVersion ?? this.#revision;
    if (type === 'BOOKMARK') return;

    for (const row of rows) {
      if (type === 'DELETED') this.rows.delete(row.object.metadata.uid);
      else this.#set(row);
    }
    this.#changed();
  }

  #set(received: Row): void {
    const { uid } = received.object.metadata;
    const { row, untilMs } = isPods(this.resource) ? withCrashStatus(this.columns, received, clusterNowMs()) : { row: received };
    this.rows.set(uid, row);
    if (untilMs === undefined) return;

    // A pod that recovers causes no event.
    setTimeout(
      () => {
        if (this.rows.get(uid) !== row) return;
        this.#set(received);
        this.#changed();
      },
      Math.min(untilMs - clusterNowMs(), timerMsMax),
    );
  }

  #changed(): void {
    this.#frame ||= requestAnimationFrame(() => {
      this.#frame = 0;
      this.version.value += 1;
    });
  }
}

const tables = new Map<string, LiveTable>();

/** Returns the shared table, with a single watch, for a kind and namespace. */
export function liveTable(resource: Resource, namespace = ''): LiveTable {
  const key = apiPath(resource, namespace);
  let table = tables.get(key);
  if (table === undefined) {
    table = new LiveTable(resource, namespace);
    tables.set(key, table);
  }
  return table;
}
