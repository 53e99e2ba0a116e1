import { isatty } from 'node:tty';
import { ConfigError } from '@flotilla/base';
import { needsUserNamespace, rerunInUserNamespace } from '@flotilla/supervisor';
import type { Command } from 'commander';
import type { Subcommand, SubcommandGroup, SubcommandOptions } from '../command.js';
import { type ImageAction, runImageAction } from './run-image-action.js';

function imageCommand(
  action: ImageAction,
  subcommand: Pick<Subcommand, 'description' | 'arguments' | 'options'> & Partial<Pick<Subcommand, 'run'>>,
): Subcommand {
  return {
    name: action,
    run: (positional, options) => (needsUserNamespace() ? rerunInUserNamespace() : runImageAction(action, positional, options)),
    ...subcommand,
    options(command) {
      command.option(
        '--image-dir <directory>',
        'image store to use (default: containerd if the node uses it, else data/images in --state-dir)',
      );
      subcommand.options?.(command);
    },
  };
}

async function load([file = '']: readonly string[], options: SubcommandOptions): Promise<number> {
  if (file === '-' && isatty(0))
    throw new ConfigError(
      'standard input is a terminal; pipe an archive into this command, and pass -T to "docker compose exec"',
    );
  const isLocal = options['local'] === true || options['imageDir'] !== undefined;
  if (isLocal && options['kubeconfig'] !== undefined)
    throw new ConfigError('--kubeconfig cannot be combined with --local or --image-dir');
  const exitCode = isLocal ? undefined : await (await import('./load-on-nodes.js')).loadOnNodes(file, options);
  return exitCode ?? (needsUserNamespace() ? rerunInUserNamespace('--local') : runImageAction('load', [file], options));
}

export const image: SubcommandGroup = {
  name: 'image',
  description: 'Load container images on all nodes, and manage those of this machine',
  subcommands: [
    imageCommand('list', {
      description: 'List images',
      options: (command: Command) =>
        void command.option('-o, --output <format>', 'json').option('-q, --quiet', 'print only image IDs', false),
    }),
    imageCommand('load', {
      description:
        'Load on all nodes the images of a file that "docker save", "podman save" or skopeo wrote, or of an OCI layout; - reads standard input',
      arguments: '<file>',
      options: (command: Command) =>
        void command
          .option('--name <name>', 'name for an image that has none in the file')
          .option('--kubeconfig <file>', "kubeconfig file (default: the state directory's)")
          .option('--local', "load only into this machine's image store, without the API"),
      run: load,
    }),
    imageCommand('pull', {
      description: 'Pull an image from its registry',
      arguments: '<name>',
      options: (command: Command) =>
        void command
          .option('--creds <user:password>', 'registry credentials (default: those of "docker login")')
          .option('--registries <file>', 'YAML or JSON with mirrors and certificates of registries'),
    }),
    imageCommand('remove', {
      description: 'Remove tags; an image is deleted with its last tag',
      arguments: '<names...>',
    }),
  ],
};
