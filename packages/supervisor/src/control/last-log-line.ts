import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StateDir } from '@flotilla/cluster';

/** Errors further up in a log are of an earlier run. */
const lastLines = 10;

/** The last line of a process's log that is worth reading. */
export function lastLogLine(state: StateDir, name: string): string {
  const file = join(state.logs, `${name}.log`);
  if (!existsSync(file)) return 'no log';
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n').slice(-lastLines);
  const plain = lines.findLast((line) => line.startsWith('Error: '));
  if (plain !== undefined) return plain;
  return lines.at(-1) ?? 'the log is empty';
}
