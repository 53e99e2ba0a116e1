import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StateDir } from '@flotilla/cluster';

/** Only this many lines are searched, since earlier errors are likely from a previous run. */
const lastLines = 10;

/** The last `Error:` line near the end of a process's log, or else its last line. */
export function lastLogLine(state: StateDir, name: string): string {
  const file = join(state.logs, `${name}.log`);
  if (!existsSync(file)) return 'no log';
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n').slice(-lastLines);
  const plain = lines.findLast((line) => line.startsWith('Error: '));
  if (plain !== undefined) return plain;
  return lines.at(-1) || 'the log is empty';
}

/** The fields of a log record that describe a problem. */
interface LogRecord {
  readonly level?: string;
  readonly msg?: string;
  readonly err?: { readonly message?: string };
  readonly error?: string;
  readonly reason?: string;
}

/** The latest error or warning at the end of a process's log, as one line of text. */
export function lastProblem(state: StateDir, name: string): string | undefined {
  const file = join(state.logs, `${name}.log`);
  if (!existsSync(file)) return undefined;
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n').slice(-lastLines);
  const problem = lines.map(problemIn).findLast((text) => text !== undefined);
  return problem?.replace(/\p{Cc}+/gu, ' ');
}

function problemIn(line: string): string | undefined {
  // The parser of flags writes the word in lower case.
  if (/^error: /i.test(line)) return line.slice('Error: '.length);
  try {
    const { level, msg, err, error, reason }: LogRecord = JSON.parse(line);
    return level === 'error' || level === 'warn' ? [msg, err?.message ?? error ?? reason].filter(Boolean).join(': ') : undefined;
  } catch {
    return undefined; // not a log record
  }
}
