import { openSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { ReadStream } from 'node:tty';
import { ConfigError } from '@flotilla/process';

export type Ask = (question: string) => Promise<boolean>;

/**
 * Asks before a command destroys something.
 * @param consequence is named in the error if there is no terminal to ask on
 * @throws ConfigError
 */
export async function confirm(question: string, consequence: string): Promise<boolean> {
  if (!process.stdin.isTTY) throw new ConfigError(`--force is required when standard input is not a terminal: ${consequence}`);
  return askOn(process.stdin, process.stdout, question);
}

/**
 * How a command that reads manifests asks its user.
 * @param filenames the values of `-f`. If manifests come from standard input, the answer comes from the terminal itself.
 * @returns undefined if the command does not run in a terminal
 */
export function terminalQuestions(filenames: readonly string[]): Ask | undefined {
  if (!filenames.includes('-')) return process.stdin.isTTY ? (text) => askOn(process.stdin, process.stderr, text) : undefined;
  if (!process.stderr.isTTY) return undefined;

  return (text) => {
    const input = new ReadStream(openSync('/dev/tty', 'r'));
    return askOn(input, process.stderr, text).finally(() => input.destroy());
  };
}

async function askOn(input: NodeJS.ReadableStream, output: NodeJS.WritableStream, question: string): Promise<boolean> {
  const terminal = createInterface({ input, output });
  const interruption = new AbortController();
  terminal.once('close', () => interruption.abort()); // Ctrl-C and Ctrl-D mean no
  const [answer] = await Promise.allSettled([terminal.question(`${question} [y/N] `, { signal: interruption.signal })]);
  terminal.close();
  return answer.status === 'fulfilled' && /^y(es)?$/i.test(answer.value.trim());
}
