/**
 * The file system operations that a member needs for its WAL directory. Production uses `node:fs`;
 * the simulation injects lost, torn and corrupt writes. Names are plain file names within the
 * directory. Calls reject with the operating system's error, whose `code` gives the cause
 * (`ENOSPC`, `EIO`).
 */
export interface Files {
  /** Lists the file names, in no particular order. */
  list(): Promise<readonly string[]>;
  read(name: string): Promise<Uint8Array>;
  /** Creates an empty file. Its directory entry is durable after `syncFolder`. */
  create(name: string): Promise<AppendFile>;
  /** Opens an existing file for appending. */
  open(name: string): Promise<AppendFile>;
  remove(name: string): Promise<void>;
  /** Returns the disk space available to this process. */
  freeBytes(): Promise<number>;
  /** Fsyncs the directory, which makes file creations and removals durable. */
  syncFolder(): Promise<void>;
}

/** An append-only file, except that a torn tail may be truncated. Calls must not overlap. */
export interface AppendFile {
  readonly size: number;
  /** Appends all bytes, or rejects and may leave a partial write. Durable only after `sync`. */
  append(bytes: Uint8Array): Promise<void>;
  truncate(size: number): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}
