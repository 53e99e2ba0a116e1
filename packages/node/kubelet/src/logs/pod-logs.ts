import { existsSync } from 'node:fs';
import { mkdir, readdir, readlink, rm, symlink } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import type { Pod } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';
import { removeTree } from '@flotilla/runtimes';

export const standardPodLogsDir = '/var/log/pods';

/** Kubernetes' layout of container logs: `pods/<namespace>_<pod>_<uid>/<container>/<attempt>.log`, with symlinks in `containers/`. */
export class PodLogs {
  /** `<root-dir>/logs`, which this node uses instead of `/var/log` unless `podLogsDir` is set. */
  readonly #ownDir: string;
  readonly #podsDir: string;
  readonly #linksDir: string;

  constructor(rootDir: string, podLogsDir = '') {
    this.#ownDir = join(rootDir, 'logs');
    this.#podsDir = podLogsDir === '' ? join(this.#ownDir, 'pods') : resolve(podLogsDir);
    this.#linksDir = join(dirname(this.#podsDir), 'containers');
  }

  /**
   * Returns a pod's log directory. An existing one under the root directory takes precedence over
   * `podLogsDir`, because the pod's sandbox and containers have recorded that path.
   */
  dirOf({ metadata: { namespace, name, uid } }: Pick<Pod, 'metadata'>): string {
    const entry = `${namespace}_${name}_${uid}`;
    return [join(this.#ownDir, entry), join(this.#ownDir, 'pods', entry)].find(existsSync) ?? join(this.#podsDir, entry);
  }

  fileOf(pod: Pod, container: string, attempt: number): string {
    return join(this.dirOf(pod), container, `${attempt}.log`);
  }

  /** Redirects a log shipper's `hostPath` to this node's logs where those are not in the machine's `/var/log`. */
  async hostPath(path: string): Promise<string> {
    const match = /^\/var\/log(|\/(?:pods|containers)(?:\/.*)?)$/.exec(resolve(path));
    if (match === null) return path;
    for (const dir of [this.#podsDir, this.#linksDir]) await mkdir(dir, { recursive: true });
    return dirname(this.#podsDir) === this.#ownDir ? `${this.#ownDir}${match[1]}` : path;
  }

  /**
   * Creates the symlink to a container's log in `containers/`. It is relative, so that it resolves wherever
   * the log directory is mounted or moved.
   */
  async link(pod: Pod, container: string, attempt: number, containerId: string): Promise<void> {
    const file = this.fileOf(pod, container, attempt);
    const name = `${pod.metadata.name}_${pod.metadata.namespace}_${container}-${containerId}`;
    const link = join(this.#linksDir, `${name.slice(0, nameLengthMax)}.log`);
    await mkdir(this.#linksDir, { recursive: true });
    // Only the logs of the last two attempts are kept.
    const previous = this.fileOf(pod, container, attempt - 1);
    if (attempt > 0) await this.#unlink(pod, (target) => dirname(target) === dirname(file) && target !== previous);
    await rm(link, { force: true });
    await symlink(relative(this.#linksDir, file), link);
  }

  async remove(pod: Pick<Pod, 'metadata'>): Promise<void> {
    const dir = this.dirOf(pod);
    await this.#unlink(pod, (target) => target.startsWith(`${dir}/`));
    await removeTree(dir);
  }

  async removeByUid(uids: readonly string[]): Promise<void> {
    const dirs = [this.#podsDir, this.#ownDir, join(this.#ownDir, 'pods')];
    for (const entry of (await Promise.all(dirs.map(namesIn))).flat()) {
      const [namespace = '', name = '', uid = ''] = entry.split('_');
      if (uids.includes(uid)) await this.remove({ metadata: { namespace, name, uid } });
    }
  }

  async #unlink({ metadata }: Pick<Pod, 'metadata'>, matches: (target: string) => boolean): Promise<void> {
    for (const name of await namesIn(this.#linksDir)) {
      if (!name.startsWith(`${metadata.name}_`.slice(0, nameLengthMax))) continue;
      const link = join(this.#linksDir, name);
      if (matches(resolve(this.#linksDir, (await readlink(link).catch(ignoreCodes('ENOENT', 'EINVAL'))) ?? '')))
        await rm(link, { force: true });
    }
  }
}

/**
 * Lists a directory, or returns nothing if it is missing or unreadable, as the machine's log directories can
 * be for a rootless node.
 */
async function namesIn(dir: string): Promise<readonly string[]> {
  return (await readdir(dir).catch(ignoreCodes('ENOENT', 'ENOTDIR', 'EACCES'))) ?? [];
}

/** Maximum length of a file name, excluding `.log`. */
const nameLengthMax = 251;
