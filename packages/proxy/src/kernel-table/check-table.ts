import { errorMessage } from '@flotilla/base';
import type { RunCommand } from '../command.js';
import { type Contents, nothing, renderChanges } from './contents.js';

export interface SampleTable {
  /** For the error message: `Services`. */
  readonly subject: string;
  /** With its family: `ip flotilla-services`. */
  readonly name: string;
  readonly empty: string;
  /** One of every shape of rule that the table can hold. */
  readonly contents: readonly Contents[];
}

/**
 * Sends a table to the kernel in a transaction that is then aborted.
 * @returns why this host rejects it; undefined if it is accepted
 */
export async function checkTable({ subject, name, empty, contents }: SampleTable, run: RunCommand): Promise<string | undefined> {
  const changes = contents.map((after) => ({ before: nothing, after }));
  const commands = [`add table ${name}`, `delete table ${name}`, empty, ...renderChanges(name, changes)];
  try {
    await run('nft', ['--check', '-f', '-'], `${commands.join('\n')}\n`);
    return undefined;
  } catch (error) {
    const message = errorMessage(error).split('\n').slice(0, 2).join(' ');
    // "Could not process rule" comes from the kernel; any other error with a position comes from nft's parser.
    if (!/\d: Error: (?!Could not process rule)/.test(message)) return message;
    const version = await run('nft', ['--version']).catch(() => 'nft');
    return `${version.trim()} does not understand the rules for ${subject}; install nftables 1.0.6 or newer: ${message}`;
  }
}
