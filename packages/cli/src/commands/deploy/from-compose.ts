import { ConfigError } from '@flotilla/base';
import type { ChoiceFlags, ProjectOptions } from '@flotilla/compose';
import { printWarning } from '@flotilla/process';
import { type Command, Option } from 'commander';
import { heading, repeatable } from './mode.ts';

export interface ComposeFlags extends ChoiceFlags {
  readonly profile?: readonly string[];
  readonly variables?: readonly string[];
  readonly output?: 'yaml';
}

const lists = {
  '--site <service[:port]=host>': 'publish a service as a site; nothing after = withdraws it',
  '--publish <service:port>': "open a container's port on the nodes; nothing after : closes them",
  '--mount <name=choice>':
    "start a volume or directory empty or as a copy, use claim:NAME, release it as read-only files, send your edits, keep the service's file, or mount none",
  '--join <network=namespace>': "share a network with that namespace's projects; nothing after = leaves it",
  '--allow-ambiguous <names>': 'accept that several other projects have these names',
  '--allow-unset <names>': 'accept that these variables are not set, or have lost their values',
  '--allow-unprotected <services>': 'accept that these sites, or ports as SERVICE:PORT, are open to everyone',
  '--profile <name>': 'turn on a profile',
  // Not --env-file, which Node.js takes for its own flag wherever it is on the command line.
  '--variables <file>': "read variables from this file instead of .env, like Compose's --env-file",
};

function options(): readonly Option[] {
  return [
    ...Object.entries(lists).map(([flag, text]) => repeatable(flag, `${text}; repeatable`)),
    new Option('-o, --output <format>', 'with --dry-run, print the objects instead of the plan').choices(['yaml']),
  ];
}

export function addComposeFlags(command: Command): void {
  command.optionsGroup(heading('Release a Compose file', '-f compose.yaml --site web=shop.example.com'));
  for (const option of options()) command.addOption(option.conflicts(['rollback', 'restart', 'remove', 'set', 'unset']));
}

/** @throws ConfigError */
export function refuseComposeFlags(flags: ComposeFlags): void {
  const given = options().find((option) => Object.hasOwn(flags, option.attributeName()));
  if (given !== undefined) throw new ConfigError(`${given.long} is for a Compose file, and -f names manifests; omit it`);
}

/** @throws ConfigError */
export async function composeWork(
  flags: ComposeFlags & { readonly filename: readonly string[]; readonly app?: string; readonly dryRun?: boolean },
): Promise<(options: Omit<ProjectOptions, 'choices' | 'printsObjects'>) => Promise<boolean>> {
  const printsObjects = flags.output !== undefined;
  if (printsObjects && !flags.dryRun) throw new ConfigError('--output prints the objects of a dry run; add --dry-run');

  const { parseChoices, readProject, releaseProject } = await import('@flotilla/compose');
  const choices = parseChoices(flags);
  const project = await readProject(flags);
  for (const warning of project.warnings) printWarning(warning);
  return (options) => releaseProject(project, { ...options, choices, printsObjects });
}
