import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkoutRoot } from '@flotilla/cluster';
import type { Command } from 'commander';
import { subcommands } from './index.js';
import { createProgram } from './run-command.js';

const page = join(checkoutRoot, 'packages/docs/cli.md');
const regenerate = 'UPDATE_GOLDEN=1 scripts/test packages/cli/src/commands/reference.test.ts';
const introduction = `<!-- Generated from the commands' help. To regenerate: ${regenerate} -->
# Commands

Commands [select their cluster](local-cluster.md#which-cluster) with \`--name NAME\` or \`--state-dir DIR\`, which defaults to \`$FLOTILLA_STATE_DIR\`, or else to \`.flotilla/\` in a checkout and \`/var/lib/flotilla\` for an
installed package run as root. For the daemons, see [Flags](flags.md) and \`flotilla DAEMON --help\`.`;

const escaped = (text: string) => text.replace(/[|<*\\]/g, '\\$&');

/** A flag that this many commands have with the same description is described once. */
const sharedByMin = 3;

interface Entry {
  readonly path: string;
  readonly usage: string;
  readonly flags: readonly { readonly name: string; readonly row: string }[];
}

function entriesOf(command: Command, path: string): Entry[] {
  if (command.commands.length > 0) return command.commands.flatMap((inner) => entriesOf(inner, `${path} ${inner.name()}`));
  const help = command.createHelp();
  const flags = help
    .visibleOptions(command)
    .filter(
      ({ long }) =>
        long !== '--help' && long !== '--state-dir' && (long !== '--name' || command.getOptionValue('stateDir') === undefined),
    )
    .map((option) => ({
      name: `\`${option.long}\``,
      row: `| \`${option.flags.replaceAll('|', '\\|')}\` | ${escaped(help.optionDescription(option).replace(' (default: false)', ''))} |`,
    }));
  const synopsis = command.registeredArguments.length > 0 ? `\`${path} ${command.usage()}\`: ` : '';
  return [{ path, usage: synopsis + escaped(command.description()), flags }];
}

const table = (rows: readonly string[]) => (rows.length > 0 ? [['| Flag | Meaning |', '|---|---|', ...rows].join('\n')] : []);

function sections(entries: readonly Entry[]): string[] {
  const all = entries.flatMap(({ flags }) => flags);
  const frequent = all.filter(({ row }) => all.filter((other) => other.row === row).length >= sharedByMin);
  const shared = new Map(frequent.map(({ name, row }) => [name, row]));
  const commands = entries.flatMap(({ path, usage, flags }) => {
    const names = flags.filter(({ name, row }) => shared.get(name) === row).map(({ name }) => name);
    const own = flags.filter(({ name }) => !names.includes(name)).map(({ row }) => row);
    return [
      `## ${path}`,
      usage,
      ...table(own),
      ...(names.length > 0 ? [`[Shared flags](#shared-flags): ${names.join(', ')}`] : []),
    ];
  });
  return [...commands, '## Shared flags', ...table([...shared].sort().map(([, row]) => row))];
}

test('the command reference is current', async () => {
  const entries = entriesOf(await createProgram(Object.values(subcommands), () => {}), 'flotilla');
  const text = `${[introduction, ...sections(entries)].join('\n\n')}\n`;
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(page, text);
  assert.equal(readFileSync(page, 'utf8'), text, `packages/docs/cli.md is out of date; run: ${regenerate}`);
});
