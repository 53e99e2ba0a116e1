import { closeSync, constants, fstat, mkdirSync, open as openCallback, openSync, type Stats } from 'node:fs';
import { chmod, type FileHandle, mkdir, open } from 'node:fs/promises';
import { promisify } from 'node:util';
import { ignoreCodes } from '@flotilla/base';

/** `O_PATH`, the same on x86, ARM and RISC-V. It neither blocks on a FIFO nor opens a device. */
const pathOnly = 0x20_0000;
const anyEntry = pathOnly | constants.O_NOFOLLOW;
/** The flags for opening a directory without following a symlink. `O_DIRECTORY` also triggers an automount. */
const directoryEntry = anyEntry | constants.O_DIRECTORY;

const openDescriptor = promisify(openCallback);
const statDescriptor = promisify(fstat);

/** One path component. Containers can create names that are not valid UTF-8. */
export type EntryName = string | Buffer;

/**
 * A file or directory that is held by a descriptor, for trees that a running container can change.
 * Renaming it or replacing it with a symlink does not change what it refers to, and no method
 * follows a symlink below it. Node.js lacks openat(2), so the paths lead through `/proc/self/fd`.
 */
export class PinnedPath {
  #descriptor: number | undefined;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Opens a path, following symlinks. Use it only for paths in which no container can replace a component. */
  static async open(trustedPath: string): Promise<PinnedPath> {
    return new PinnedPath(await openDescriptor(trustedPath, pathOnly));
  }

  static openSync(trustedPath: string): PinnedPath {
    return new PinnedPath(openSync(trustedPath, pathOnly));
  }

  get descriptor(): number {
    if (this.#descriptor === undefined) throw new Error('the pinned path is closed');
    return this.#descriptor;
  }

  /** A `/proc/self/fd` path to the open file. It is valid only until `close`, so finish all operations on it first. */
  get path(): string {
    return `/proc/self/fd/${this.descriptor}`;
  }

  /**
   * The path of an entry of this directory. Pass it only to calls that do not follow a symlink in
   * the last component: lstat, lchown, mkdir, readlink, rename, rmdir, symlink, unlink, and open
   * with `O_EXCL` or `O_NOFOLLOW`.
   */
  at(name: EntryName): Buffer {
    const bytes = Buffer.from(name);
    if (bytes.includes('/') || ['', '.', '..'].includes(bytes.toString())) throw new Error(`invalid file name "${name}"`);
    return Buffer.concat([Buffer.from(`${this.path}/`), bytes]);
  }

  stat(): Promise<Stats> {
    return statDescriptor(this.descriptor);
  }

  /** Opens an entry of this directory, of any type. For a symlink, it opens the link itself. */
  async entry(name: EntryName): Promise<PinnedPath> {
    return new PinnedPath(await openDescriptor(this.at(name), anyEntry));
  }

  /**
   * Opens a subdirectory.
   * @throws Error `ENOTDIR` if the entry is anything else, including a symlink to a directory
   */
  async directory(name: EntryName): Promise<PinnedPath> {
    return new PinnedPath(await openDescriptor(this.at(name), directoryEntry));
  }

  /** @param createMode if given, a missing directory is created with it, subject to the umask */
  directorySync(name: EntryName, createMode?: number): PinnedPath {
    try {
      if (createMode !== undefined) mkdirSync(this.at(name), createMode);
    } catch (error) {
      ignoreCodes('EEXIST')(error);
    }
    return new PinnedPath(openSync(this.at(name), directoryEntry));
  }

  /** Opens a subdirectory, and creates it with exactly this mode if it is missing. */
  async ensureDirectory(name: EntryName, mode: number): Promise<PinnedPath> {
    const isNew = await mkdir(this.at(name), mode).then(() => true, ignoreCodes('EEXIST'));
    const directory = await this.directory(name);
    try {
      if (isNew) await chmod(directory.path, mode);
      return directory;
    } catch (error) {
      directory.close();
      throw error;
    }
  }

  /**
   * Opens a path relative to this directory, without following symlinks.
   * @throws Error `ELOOP` if one of the components is a symlink
   */
  async descend(relativePath: string): Promise<PinnedPath> {
    let current = await PinnedPath.open(this.path);
    for (const name of relativePath.split('/').filter((part) => part !== ''))
      current = await current.use((parent) => parent.#unlessSymlink(name));
    return current;
  }

  /**
   * Opens a file below this directory for reading.
   *
   * @throws Error if it is not a regular file, or the path contains a symlink
   */
  async openFile(relativePath: string): Promise<FileHandle> {
    return (await this.descend(relativePath)).use(async (file) => {
      if ((await file.stat()).isFile()) return open(file.path, 'r');
      throw Object.assign(new Error(`"${relativePath}" is not a regular file`), { code: 'EINVAL' });
    });
  }

  /** Closes this path once the work has settled. */
  async use<T>(work: (pinned: PinnedPath) => Promise<T>): Promise<T> {
    try {
      return await work(this);
    } finally {
      this.close();
    }
  }

  useSync<T>(work: (pinned: PinnedPath) => T): T {
    try {
      return work(this);
    } finally {
      this.close();
    }
  }

  /** Closes the file descriptor. Idempotent. */
  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  async #unlessSymlink(name: string): Promise<PinnedPath> {
    const directory = await this.directory(name).catch(ignoreCodes('ENOTDIR'));
    if (directory !== undefined) return directory;
    return (await this.entry(name)).use(async (entry) => {
      if (!(await entry.stat()).isSymbolicLink()) return PinnedPath.open(entry.path);
      throw Object.assign(new Error(`"${name}" is a symbolic link`), { code: 'ELOOP' });
    });
  }
}
