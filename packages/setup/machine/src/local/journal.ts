import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { UnfinishedOperation } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';
import { identify, isAlive, type ProcessIdentity, type StateDir } from '@flotilla/cluster';
import type { Journal } from '@flotilla/operations';
import { ConfigError } from '@flotilla/process';
import { isDiskFull, pathExists, writeFileAtomic } from '@flotilla/system';

/** The format of `operation-NAME.json`. */
interface Stored {
  readonly command: string;
  /** The last is the title of the current step. */
  readonly started: readonly string[];
  /** Absent in a stopped directory of release 0.5. Planners observe what is left to do, so they do not need it. */
  readonly step?: string;
  readonly owner: ProcessIdentity | undefined;
  /** Whether the operation waits for this machine's supervisor to follow the cluster. */
  readonly needsFollower?: boolean | undefined;
}

type Entry = UnfinishedOperation & Stored & { readonly path: string };

/** An operation whose journal is in the cluster writes `operation-cluster.json`, only to show that its process runs here. */
const marker = 'cluster';

const pathOf = ({ root }: StateDir, name: string): string => join(root, `operation-${name}.json`);

function readEntry(state: StateDir, name: string): Entry | undefined {
  const path = pathOf(state, name);
  try {
    const stored: Stored | null = JSON.parse(readFileSync(path, 'utf8'));
    if (Array.isArray(stored?.started) && typeof stored.command === 'string') {
      // Release 0.5 called every retirement "retire", and named the node only in the command.
      const node = name === 'retire' ? ` ${stored.command.split(' ')[2]}` : '';
      return { step: '', ...stored, name: name + node, title: stored.started.at(-1) ?? '', path };
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) return ignoreCodes('ENOENT', 'ENOTDIR')(error);
  }
  throw new ConfigError(`${path} is damaged; delete it, and run the operation again`);
}

export function readEntries(state: StateDir): readonly Entry[] {
  if (!pathExists(state.root)) return [];

  const names = readdirSync(state.root).flatMap((file) => /^operation-(.+)\.json$/.exec(file)?.[1] ?? []);
  return names.flatMap((name) => readEntry(state, name) ?? []);
}

export function isRunningElsewhere({ owner }: Stored): boolean {
  return owner !== undefined && owner.pid !== process.pid && isAlive(owner);
}

/** The operations on this machine alone that failed or were interrupted. */
export function unfinishedEntries(state: StateDir): readonly UnfinishedOperation[] {
  return readEntries(state).filter((entry) => entry.name !== marker && !isRunningElsewhere(entry));
}

/** A warning for each of `unfinishedEntries`. */
export function unfinishedOperations(state: StateDir): readonly string[] {
  return unfinishedEntries(state).map(
    ({ command, title }) => `"${command}" stopped at the step "${title}"; run it again to finish`,
  );
}

/** @param cluster keeps the entries of an operation on the whole cluster */
export function machineJournal(state: StateDir, cluster: Journal | undefined, needsFollower = false): Journal {
  const remove = (name: string) => {
    for (const entry of readEntries(state))
      if (entry.name === name && !isRunningElsewhere(entry)) rmSync(entry.path, { force: true });
  };

  return {
    async read() {
      return [...((await cluster?.read()) ?? []), ...unfinishedEntries(state)];
    },
    async lock(command, onLost) {
      const rival = readEntries(state).find(isRunningElsewhere);
      if (rival === undefined) return cluster?.lock(command, onLost);
      throw new ConfigError(`"${rival.command}" is running on this machine as process ${rival.owner?.pid}; wait until it ends`);
    },
    async write(entry) {
      try {
        // A first step that fails on a new machine must leave nothing behind.
        if (entry !== undefined && pathExists(state.root)) {
          const { name, command, step, title } = entry;
          const stored: Stored = { command, started: [title], step, owner: identify(process.pid), needsFollower };
          writeFileAtomic(pathOf(state, cluster === undefined ? name : marker), JSON.stringify(stored), { mode: 0o600 });
        }
      } catch (error) {
        // No operation depends on this file, and "reset" must work on a full disk.
        if (!isDiskFull(error)) throw error;
      }
      await cluster?.write(entry);
    },
    async remove(name) {
      remove(marker);
      await cluster?.remove(name);
      remove(name);
    },
    async unlock() {
      await cluster?.unlock();
      remove(marker);
    },
  };
}
