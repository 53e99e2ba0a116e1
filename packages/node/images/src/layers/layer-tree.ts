import { ImageError } from '../image-error.ts';
import { layerMetadataBytesMax, pathBytesMax, symlinksMax } from '../limits.ts';
import type { TarEntry } from './tar-writer.ts';

interface Directory {
  readonly kind: 'directory';
  readonly path: string;
  readonly parent: Directory | undefined;
  readonly children: Map<string, Node>;
  /** Names that the layer deletes from the layers below. */
  readonly whiteouts: Set<string>;
  /** The directory's tar entry. Undefined if the archive only has entries below the directory. */
  entry?: TarEntry;
  isOpaque?: boolean;
}

type Node = Directory | { readonly kind: 'symlink'; readonly entry: TarEntry } | { readonly kind: 'file' };

const whiteoutPrefix = '.wh.';
const opaqueMarker = '.wh..wh..opq';

/** The estimated memory overhead of a tree node or extended attribute, excluding its strings. */
const nodeBytes = 64;
const directoryBytes = 512;

/**
 * An in-memory file tree that decides where a layer's tar entries are written. Symlinks are resolved in this
 * tree, as in a chroot, and created last, so no write can follow one out of the layer.
 * As with containerd on overlayfs, lower layers are not visible: their files cannot be hard-linked, nor their symlinks followed.
 */
export class LayerTree {
  readonly #root = newDirectory(undefined, '');
  readonly #hasWhiteouts: boolean;
  #metadataBytes = 0;

  /** @param hasWhiteouts false for an archive that is no layer, in which every name is that of a file */
  constructor(hasWhiteouts = true) {
    this.#hasWhiteouts = hasWhiteouts;
  }

  /**
   * Adds a tar entry to the tree.
   * @returns the entry with its resolved path, or undefined if there is nothing to write yet
   * @throws ImageError `InvalidArgument`
   */
  add(given: TarEntry): TarEntry | undefined {
    this.#reserve(retainedBytes(given));
    const parts = partsOf(given.name, given);
    const base = parts.pop();
    if (base === undefined) {
      if (given.type === '5') this.#root.entry = given;
      return undefined;
    }
    const dir = this.#resolve(parts, given);
    if (this.#hasWhiteouts && base.startsWith(whiteoutPrefix)) {
      const deleted = base.slice(whiteoutPrefix.length);
      if (['', '.', '..'].includes(deleted)) throw invalid(given, 'is not a valid whiteout');
      if (base === opaqueMarker) dir.isOpaque = true;
      else if (!deleted.startsWith(whiteoutPrefix)) dir.whiteouts.add(deleted);
      return undefined;
    }
    const entry = { ...(given.type === '1' ? this.#hardLink(given) : given), name: pathOf(dir, base) };
    if (entry.type === '5' || entry.type === '2') this.#reserve(directoryBytes + entry.name.length);
    return place(dir, base, entry);
  }

  /**
   * The entries to write after all files: directory metadata, symlinks and overlayfs whiteouts.
   * @param opaqueXattrs the extended attributes that mark a directory as opaque
   */
  *finish(opaqueXattrs: Readonly<Record<string, string>>): Iterable<TarEntry> {
    for (const dir of directories(this.#root)) {
      const xattrs = { ...dir.entry?.xattrs, ...(dir.isOpaque === true && opaqueXattrs) };
      yield { ...dir.entry, name: dir.path || '.', type: '5', xattrs, encoding: 'latin1' };
      for (const child of dir.children.values()) if (child.kind === 'symlink') yield child.entry;
      for (const name of dir.whiteouts) {
        // A whiteout applies only to lower layers, regardless of the order of entries.
        const own = dir.children.get(name);
        if (own === undefined) yield { name: pathOf(dir, name), type: '3', mode: 0, encoding: 'latin1' };
        else if (own.kind === 'directory') own.isOpaque = true;
      }
    }
  }

  /** Lists the directories that have no tar entry but are implied by the paths below them. */
  implicitDirectories(): string[] {
    const found = [...directories(this.#root)].filter(({ entry, path }) => entry === undefined && path !== '');
    return found.map(({ path }) => Buffer.from(path, 'latin1').toString());
  }

  /**
   * Counts bytes toward the layer's metadata limit. Tar headers compress so well that a small layer could
   * otherwise exhaust memory.
   */
  #reserve(bytes: number): void {
    this.#metadataBytes += bytes;
    if (this.#metadataBytes <= layerMetadataBytesMax) return;
    const problem = `the names and attributes of the layer's files take more than ${layerMetadataBytesMax} bytes`;
    throw new ImageError('InvalidArgument', `${problem}; split the layer`);
  }

  /** A hard link to a symlink becomes a second symlink. */
  #hardLink(entry: TarEntry): TarEntry {
    const parts = partsOf(entry.linkName ?? '', entry);
    const base = parts.pop() ?? '';
    const dir = this.#resolve(parts, entry);
    const target = dir.children.get(base);
    if (target?.kind === 'symlink') return target.entry;
    if (target?.kind !== 'file') throw invalid(entry, `is a hard link to "${entry.linkName}", which is not a file of this layer`);
    return { ...entry, linkName: pathOf(dir, base) };
  }

  #resolve(parts: readonly string[], entry: TarEntry): Directory {
    const pending = parts.toReversed();
    let dir = this.#root;
    let symlinks = 0;
    for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
      if (part === '..') dir = dir.parent ?? dir;
      if (['', '.', '..'].includes(part)) continue;
      if (!dir.children.has(part)) this.#reserve(directoryBytes + dir.path.length + part.length);
      const node = dir.children.get(part) ?? newDirectory(dir, part);
      if (node.kind === 'file') throw invalid(entry, `is below "${part}", which is not a directory`);
      if (node.kind === 'directory') dir = node;
      else {
        const target = node.entry.linkName ?? '';
        if (target.startsWith('/')) dir = this.#root;
        pending.push(...target.split('/').reverse());
        symlinks++;
      }
      if (symlinks > symlinksMax || dir.path.length > pathBytesMax)
        throw invalid(entry, 'has too many levels of directories or symlinks');
    }
    return dir;
  }
}

/**
 * Estimates the memory that an entry occupies in the tree. Extended attributes count only for directories and
 * symlinks, which are written last.
 */
function retainedBytes({ name, type, linkName = '', xattrs = {} }: TarEntry): number {
  const attributes = type === '5' || type === '2' ? Object.entries(xattrs) : [];
  return attributes.reduce(
    (sum, [key, value]) => sum + nodeBytes + key.length + value.length,
    nodeBytes + name.length + linkName.length,
  );
}

function place(dir: Directory, base: string, entry: TarEntry): TarEntry | undefined {
  const before = dir.children.get(base);
  if (entry.type === '5') {
    (before?.kind === 'directory' ? before : newDirectory(dir, base)).entry = entry;
    return before === undefined || before.kind === 'directory' ? undefined : { name: entry.name, type: '5', encoding: 'latin1' };
  }
  if (before?.kind === 'directory' && before.children.size + before.whiteouts.size > 0)
    throw invalid(entry, 'replaces a directory that is not empty');
  if ((entry.linkName ?? '').length > pathBytesMax) throw invalid(entry, 'has a link target that is too long');
  dir.children.set(base, entry.type === '2' ? { kind: 'symlink', entry } : { kind: 'file' });
  return entry.type === '2' ? undefined : entry;
}

function newDirectory(parent: Directory | undefined, name: string): Directory {
  const dir: Directory = {
    kind: 'directory',
    path: parent === undefined ? '' : pathOf(parent, name),
    parent,
    children: new Map(),
    whiteouts: new Set(),
  };
  parent?.children.set(name, dir);
  return dir;
}

/** Yields all directories, parents before their children. */
function* directories(root: Directory): Iterable<Directory> {
  const pending = [root];
  for (let dir = pending.pop(); dir !== undefined; dir = pending.pop()) {
    yield dir;
    for (const child of dir.children.values()) if (child.kind === 'directory') pending.push(child);
  }
}

function pathOf({ path }: Directory, name: string): string {
  return path === '' ? name : `${path}/${name}`;
}

/** Splits a path into its components. An absolute path is treated as relative to the layer's root. */
function partsOf(path: string, entry: TarEntry): string[] {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  if (parts.includes('..')) throw invalid(entry, `leads to "${path}", outside of the layer`);
  return parts;
}

function invalid({ name }: TarEntry, why: string): ImageError {
  return new ImageError('InvalidArgument', `"${name}" ${why}`);
}
