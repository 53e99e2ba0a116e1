import { fileSource, Repository, repositorySettings } from '@flotilla/backup';
import { StateDir } from '@flotilla/cluster';
import { ConfigError } from '@flotilla/process';
import { type Command, Option } from 'commander';

export interface Flags {
  readonly stateDir?: string;
  readonly pkiDir?: string;
  readonly repository?: string;
  readonly passwordFile?: string;
  readonly namespace?: string;
  readonly node?: readonly string[];
  readonly every?: number;
  readonly keep?: string;
}

export function addRepositoryFlags(command: Command): void {
  command
    .option('--repository <location>', 'an encrypted restic repository: a directory, or s3:https://ENDPOINT/BUCKET')
    .option('--password-file <file>', "the repository's password (default: $RESTIC_PASSWORD)");
}

export function addPkiFlag(command: Command): void {
  command.addOption(
    new Option('--pki-dir <directory>', 'the keys, if they are outside the state directory').env('FLOTILLA_PKI_DIR'),
  );
}

export function stateOf({ stateDir, pkiDir }: Flags): StateDir {
  return new StateDir(String(stateDir), pkiDir);
}

export function repositoryOf({ repository, passwordFile }: Flags): Repository | undefined {
  if (repository !== undefined) return new Repository(repositorySettings(repository, passwordFile, process.env));
  if (passwordFile !== undefined) throw new ConfigError('--password-file needs --repository; a backup file is not encrypted');
  return undefined;
}

/**
 * Opens a backup for reading.
 * @param name a file path, or a backup's name if the flags select a backup repository
 */
export function sourceOf(name: string | undefined, flags: Flags): AsyncIterable<Buffer> {
  const repository = repositoryOf(flags);
  if (repository !== undefined) return repository.read(name ?? 'latest');
  if (name === undefined) throw new ConfigError('name a backup file, or "-" for standard input, or pass --repository');
  return fileSource(name);
}
