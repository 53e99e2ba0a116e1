import { createInterface } from 'node:readline/promises';
import { ConfigError } from '@flotilla/process';
import { FileTooLargeError, readLimitedAsync } from '@flotilla/system';
import { decodeText } from '@flotilla/yaml';

/**
 * Reads a secret URL from a file, standard input or a variable. No flag takes it, because every user of the machine
 * can read a process's arguments.
 * @throws ConfigError, which does not quote the path, in case that is the URL
 */
export async function readUrl(name: 'webhook' | 'heartbeat', file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return process.env[`FLOTILLA_ALERT_${name.toUpperCase()}`]?.trim() || undefined;
  const reading = file === '-' ? readLimitedAsync('standard input', process.stdin) : readLimitedAsync(file);
  const content = await reading.catch((error: NodeJS.ErrnoException) => {
    if (error instanceof FileTooLargeError) throw error;
    throw new ConfigError(`cannot read --${name}-file (${error.code}); it takes a file that contains the URL, or "-"`);
  });
  const report = (problem: string) => {
    throw new ConfigError(`--${name}-file: ${problem}`);
  };
  return decodeText(content, { report }).trim();
}

/** @returns undefined for an empty line */
export async function promptUrl(prompt: string): Promise<string | undefined> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const interruption = new AbortController();
  terminal.once('close', () => interruption.abort());
  const [line] = await Promise.allSettled([terminal.question(prompt, { signal: interruption.signal })]);
  terminal.close();
  if (line.status === 'rejected') throw new ConfigError('interrupted; nothing was changed');
  return line.value.trim() || undefined;
}
