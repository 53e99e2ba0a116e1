import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type Logger, type SafeText, safe, safeName } from '@flotilla/base';

/** Put this chain into an nftables table: its only rule changes when the table is flushed, deleted or loaded, and at no other time. */
export const canaryChain = 'chain canary { return; }';

/** The time allowed for a monitor to subscribe, which it does not report. */
const subscribeMs = 1_000;
const restartMsMax = 60_000;

/**
 * Whether an nftables table still has its marker rule (`canaryChain`), which shows that it was not flushed or
 * deleted.
 * @param table the table's family and name
 * @param nft runs nft and returns its output
 */
export async function hasCanary(table: string, nft: (args: readonly SafeText[]) => Promise<string>): Promise<boolean> {
  // Treat any nft failure as a flushed table. The caller then rewrites the table, which reports the error if it persists.
  return (await nft([safe`--terse`, ...`list chain ${table} canary`.split(' ').map(safeName)]).catch(() => '')).includes(
    'return',
  );
}

/**
 * Reports deleted nftables rules, and the added canary rules that show a loaded copy of a table. It uses the kernel's notifications, and also
 * calls back whenever some may have been missed. It does not keep the process alive.
 * @param concerns called with lines such as `delete rule ip filter FORWARD handle 4`
 * @returns a function that stops it
 */
export function watchRuleDeletions(concerns: (line: string) => boolean, deleted: () => void, log: Logger): () => void {
  const isChange = (line: string) => line.startsWith('delete ') || line.includes(' canary ');
  const isRelevant = (line: string) => (isChange(line) && concerns(line)) || line.includes('ERROR');
  // Not `monitor destroy rules`: nft 1.1 parses `destroy` as a keyword and rejects that.
  return watchMonitor(['nft', 'monitor', 'rules'], isRelevant, deleted, log);
}

/**
 * Keeps a program running that prints the kernel's notifications, and calls back for each relevant line, and whenever some may have been missed.
 * @returns a function that stops it
 */
export function watchMonitor(
  command: readonly string[],
  isRelevant: (line: string) => boolean,
  changed: () => void,
  log: Logger,
): () => void {
  let child: ChildProcess | undefined;
  let timer: NodeJS.Timeout | undefined;
  let restartMs = 250;

  const start = () => {
    const monitor = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const startedMs = performance.now();
    child = monitor;
    monitor.unref();
    // At the limit of open files, it fails to start and has no streams.
    if (monitor.pid !== undefined) {
      (monitor.stdout as Socket).unref(); // The cast is safe, because a child's stdio pipe is a `net.Socket`.
      createInterface(monitor.stdout).on('line', (line) => isRelevant(line) && changed());
    }
    timer = setTimeout(changed, subscribeMs).unref();

    monitor.on('error', () => {}); // The 'close' handler also handles a failed spawn.
    monitor.once('close', (code, signal) => {
      clearTimeout(timer);
      if (child === undefined) return;
      if (performance.now() - startedMs > restartMsMax) restartMs = 250;
      if (restartMs === 1_000)
        log.warn({ code, signal }, `"setpriv ${command.join(' ')}" keeps exiting; restoring what it watches may take a minute`);
      changed();
      timer = setTimeout(start, restartMs).unref();
      restartMs = Math.min(2 * restartMs, restartMsMax);
    });
  };

  start();
  return () => {
    clearTimeout(timer);
    child?.kill();
    child = undefined;
  };
}
