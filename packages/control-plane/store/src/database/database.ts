/**
 * The ordered key-value database that stores the applied state. Reads see every write that started
 * before them. Production uses `level`; the simulated database loses unsynced writes.
 */
export interface Database {
  /** False while the database is being reopened after a failed write. */
  readonly available: boolean;
  /** @throws StoreError `unavailable` while `available` is false */
  getSync(key: Uint8Array): Uint8Array | undefined;
  /** Iterates over `range` in key order, as of the call or of `snapshot`. */
  pages(range: KeyRange, snapshot?: DatabaseSnapshot): AsyncIterable<Page>;
  /** Writes a batch atomically and durably. May be retried after an error. */
  write(changes: readonly Change[]): Promise<void>;
  clear(range: KeyRange): Promise<void>;
  /** Takes a point-in-time read snapshot. The caller must close it. */
  snapshot(): DatabaseSnapshot;
  /** Releases the space of deleted keys to the file system. May be retried after an error. */
  compact(): Promise<void>;
  /** Returns the size on disk. */
  sizeBytes(): Promise<number>;
  close(): Promise<void>;
}

/** A batch of entries in key order. A promise per entry would cost more than reading the entry. */
export type Page = readonly (readonly [key: Uint8Array, value: Uint8Array])[];

export type Change =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array };

/** A range of database keys that includes `from` and excludes `to`. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export interface DatabaseSnapshot {
  close(): Promise<void>;
}
