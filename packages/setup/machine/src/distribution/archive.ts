import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { checkoutRoot } from '@flotilla/cluster';
import { ConfigError, flotillaVersion } from '@flotilla/process';

export const architectures = ['amd64', 'arm64'] as const;
export type Architecture = (typeof architectures)[number];

/** A release archive, which contains Flotilla and Node.js. */
export interface Archive {
  readonly path: string;
  readonly architecture: Architecture;
  /** The release in the file's name; undefined if it was renamed. */
  readonly version: string | undefined;
  readonly sha256: string;
}

export const checksumsFile = 'SHA256SUMS';
export const installScript = join(checkoutRoot, 'packages/setup/machine/install.sh');
/** install.sh keeps each archive in the directory that it unpacks it into. */
const keptArchive = join(checkoutRoot, 'archive.tar.gz');

export function sha256Of(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}

/** Finds a file's checksum in the output of `sha256sum`. */
export function listedChecksum(list: string, name: string): string | undefined {
  return list
    .split('\n')
    .map((line) => line.trim().split(/ [ *]/))
    .find(([, file]) => file === name)?.[0];
}

/** @throws ConfigError unless the file matches the checksum list beside it */
export function verifiedArchive(path: string): Archive {
  const architecture = architectures.find((one) => path.endsWith(`-linux-${one}.tar.gz`));
  const version = /(\d+\.\d+\.\d+)[^/]*-linux-[^/]*$/.exec(path)?.[1];
  if (architecture === undefined)
    throw new ConfigError(`--archive: want a file named flotilla-VERSION-linux-ARCH.tar.gz, not "${path}"`);
  const list = join(dirname(path), checksumsFile);
  const missing = [path, list].find((file) => !existsSync(file));
  if (missing !== undefined) throw new ConfigError(`--archive: ${missing} does not exist; copy it from the release`);
  const sha256 = sha256Of(path);
  if (sha256 !== listedChecksum(readFileSync(list, 'utf8'), basename(path)))
    throw new ConfigError(`--archive: ${path} does not match ${list}; copy both from the release again`);
  return { path: resolve(path), architecture, version, sha256 };
}

/** The archive of this installation; undefined for a checkout or the npm package. */
export function installedArchive(): Archive | undefined {
  if (!existsSync(keptArchive)) return undefined;
  return {
    path: keptArchive,
    architecture: process.arch === 'arm64' ? 'arm64' : 'amd64',
    version: flotillaVersion,
    sha256: sha256Of(keptArchive),
  };
}

/**
 * Upgrades this machine to an archive, and returns to the current version if that fails.
 * @param flags for the new version's `upgrade apply`
 * @returns the exit code
 */
export async function upgradeToArchive({ path, sha256 }: Archive, stateDir: string, flags: readonly string[]): Promise<number> {
  const prefix = existsSync(keptArchive) ? ['--prefix', resolve(checkoutRoot, '../../..')] : [];
  const args = [installScript, '--archive', path, '--sha256', sha256, ...prefix, 'upgrade', 'apply', ...flags];
  process.on('SIGINT', () => {}); // Ignore Ctrl-C here: install.sh receives it too, and rolls back.
  const [code] = await once(
    spawn('sh', args, { stdio: 'inherit', env: { ...process.env, FLOTILLA_STATE_DIR: stateDir } }),
    'exit',
  );
  return code ?? 1;
}
