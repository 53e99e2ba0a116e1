import { closeSync, mkdirSync, openSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getSystemErrorName } from 'node:util';
import { loadKoffi } from '@flotilla/process';
import { RuntimeError } from '../../runtime.js';
import { rootfsName, stagedName, stagedPath } from '../oci/spec.js';
import { runProgram } from '../run-program.js';

// System call numbers and flags for ID-mapped mounts, the same on every architecture. The calls are made
// directly, because glibc has wrappers only from 2.36, and mount(8) an option only from 2.39.
const openTree = 428;
const moveMount = 429;
const mountSetattr = 442;
const atFdcwd = -100;
const atEmptyPath = 0x1000;
const atRecursive = 0x8000;
const openTreeClone = 1;
const openTreeCloexec = 0x8_0000;
const moveMountFromEmptyPath = 4;
const mountAttrIdmap = 0x10_0000n;
const msSlave = 0x8_0000n;

/**
 * The mounts of a container in a user namespace, collected in one directory of its bundle. The pod's root cannot enter the
 * node's directories, so the OCI runtime sees this one at `stagedPath`, in a mount namespace of its own.
 */
export class MountStage {
  readonly #dir: string;
  readonly #userNamespace: string;

  private constructor(dir: string, userNamespace: string) {
    this.#dir = dir;
    this.#userNamespace = userNamespace;
  }

  /** @param userNamespace the path of the pod's user namespace */
  static async create(bundle: string, userNamespace: string): Promise<MountStage> {
    const dir = join(bundle, stagedName);
    mkdirSync(dir);
    // Create an empty directory at the root file system's path, because `runc exec` changes to that path in
    // the host's mount namespace.
    mkdirSync(join(stagedPath, rootfsName), { recursive: true });
    await runProgram(['mount', '-n', '-t', 'tmpfs', '-o', 'mode=711,size=64k', '--make-private', 'staged', dir]);
    return new MountStage(dir, userNamespace);
  }

  /**
   * @param idMapped whether a file of ID n appears as owned by the pod's ID n; otherwise the source already has the pod's host IDs
   * @returns the mount point on the node
   */
  async add(name: string, source: string, idMapped: boolean): Promise<string> {
    const target = join(this.#dir, name);
    if (statSync(source).isDirectory()) mkdirSync(target);
    else writeFileSync(target, '');
    await bind(source, target, idMapped ? this.#userNamespace : undefined);
    return target;
  }
}

/**
 * Bind-mounts `source` at `target` with slave propagation, so that unmounting it never unmounts anything
 * below the source.
 */
async function bind(source: string, target: string, userNamespace: string | undefined): Promise<void> {
  const koffi = await loadKoffi();
  const call = (prototype: string, ...args: readonly unknown[]): number => {
    const result = Number(koffi.load(null).func(`long syscall(long, ${prototype})`)(...args));
    if (result >= 0) return result;
    throw new RuntimeError(
      `failed to create an ID-mapped mount of ${source}: ${getSystemErrorName(-koffi.errno())}; "hostUsers: false" requires a file system that supports them, such as ext4, XFS, Btrfs or tmpfs`,
    );
  };
  const descriptors: number[] = [];
  try {
    descriptors.push(call('long, str, long', openTree, atFdcwd, source, openTreeClone | openTreeCloexec | atRecursive));
    if (userNamespace !== undefined) descriptors.push(openSync(userNamespace, 'r'));
    const [tree, namespace] = descriptors;
    // struct mount_attr: attr_set, attr_clr, propagation, userns_fd
    const attributes = BigUint64Array.of(namespace === undefined ? 0n : mountAttrIdmap, 0n, msSlave, BigInt(namespace ?? 0));
    call('long, str, long, void *, size_t', mountSetattr, tree, '', atEmptyPath | atRecursive, attributes, attributes.byteLength);
    call('long, str, long, str, long', moveMount, tree, '', atFdcwd, target, moveMountFromEmptyPath);
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}
