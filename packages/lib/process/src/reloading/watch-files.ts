import { type FSWatcher, watch } from 'node:fs';
import { dirname } from 'node:path';
import type { Logger } from '@flotilla/base';

/** The debounce delay, because a certificate rotation writes several files. */
const settleMs = 200;
/**
 * The polling interval for changes that cause no event, such as those behind a symlink. Kubernetes
 * uses the same interval.
 */
export const filePollIntervalMs = 60_000;

export interface FileWatch {
  close(): void;
}

/**
 * Calls `changed` soon after any of the files may have changed, and also periodically. Does not
 * keep the process alive.
 * @param everyMs the polling interval
 */
export function watchFiles(paths: readonly string[], changed: () => void, log: Logger, everyMs: number): FileWatch {
  let settling: NodeJS.Timeout | undefined;
  const onEvent = () => {
    clearTimeout(settling);
    settling = setTimeout(changed, settleMs).unref();
  };
  const watchers: FSWatcher[] = [];
  for (const folder of new Set(paths.map((path) => dirname(path)))) {
    const warn = (error: unknown) =>
      log.warn({ err: error, folder }, `failed to watch the directory; its files are reloaded every ${everyMs / 1_000} s`);
    try {
      watchers.push(watch(folder, { persistent: false }, onEvent).on('error', warn));
    } catch (error) {
      warn(error); // Watching can fail, for example at the user's inotify limit. Polling still detects changes.
    }
  }
  const looking = setInterval(changed, everyMs).unref();
  return {
    close() {
      clearTimeout(settling);
      clearInterval(looking);
      for (const watcher of watchers) watcher.close();
    },
  };
}
