import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { checkoutRoot, shellQuote } from '@flotilla/cluster';
import { ConfigError, flotillaVersion } from '@flotilla/process';
import { readLimited } from '@flotilla/system';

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

const ownArchitecture: Architecture = process.arch === 'arm64' ? 'arm64' : 'amd64';

/** A shell command that runs install.sh on a host without a copy of it. The script's arguments may follow. */
export function inlineInstallScript(): string {
  return `sh -c ${shellQuote(readFileSync(installScript, 'utf8'))} install.sh`;
}

export function sha256Of(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}

/** Parses the output of `sha256sum` into checksums by file name. */
function parseChecksums(list: string): ReadonlyMap<string, string> {
  return new Map([...list.matchAll(/^\s*(\S+) [ *](.*\S)/gm)].map(([, checksum = '', name = '']) => [name, checksum]));
}

/** Finds a file's checksum in the output of `sha256sum`. */
export function listedChecksum(list: string, name: string): string | undefined {
  return parseChecksums(list).get(name);
}

function architectureOf(path: string): Architecture | undefined {
  return architectures.find((architecture) => path.endsWith(`-linux-${architecture}.tar.gz`));
}

/**
 * The archives that a value of `--archive` names: a file, or those in a release's directory. The directory's checksum list
 * selects them, because `dist` also keeps the archives of earlier builds. A listed archive need not have been downloaded.
 * @param wanted the architectures to take from a directory
 * @throws ConfigError if there is none, or one does not match its checksum
 */
export function verifiedArchives(
  path: string,
  wanted: readonly Architecture[] = architectures,
): readonly [Archive, ...Archive[]] {
  const advice = 'download a release, or build one in a checkout of the source with "scripts/pnpm dist"';
  if (!existsSync(path)) throw new ConfigError(`--archive: ${path} does not exist; ${advice}`);
  if (!statSync(path).isDirectory()) return [verifiedFile(path)];

  const list = join(path, checksumsFile);
  if (!existsSync(list))
    throw new ConfigError(`--archive: ${path} is not a release, because it has no ${checksumsFile}; ${advice}`);

  const listedNames = [...parseChecksums(readLimited(list).toString()).keys()];
  const [first, ...others] = listedNames
    .map((name) => join(path, name))
    .filter((file) => wanted.some((architecture) => architecture === architectureOf(file)) && existsSync(file))
    .map(verifiedFile);
  if (first === undefined)
    throw new ConfigError(
      `--archive: ${path} has no archive for ${wanted.join(' or ')} that its ${checksumsFile} lists; ${advice}`,
    );
  return [first, ...others];
}

/** The archive to install on this machine: a file, or the one for its architecture in a release's directory. */
export function verifiedArchive(path: string): Archive {
  return verifiedArchives(path, [ownArchitecture])[0];
}

/** @throws ConfigError unless the file matches the checksum list beside it */
function verifiedFile(path: string): Archive {
  const architecture = architectureOf(path);
  const version = /(\d+\.\d+\.\d+)[^/]*-linux-[^/]*$/.exec(path)?.[1];
  if (architecture === undefined)
    throw new ConfigError(
      `--archive: want a release's directory or a file named flotilla-VERSION-linux-ARCH.tar.gz, not "${path}"`,
    );

  const list = join(dirname(path), checksumsFile);
  if (!existsSync(list)) throw new ConfigError(`--archive: ${list} does not exist; copy it from the release`);

  const sha256 = sha256Of(path);
  if (sha256 !== listedChecksum(readLimited(list).toString(), basename(path)))
    throw new ConfigError(`--archive: ${path} does not match ${list}; copy both from the release again`);
  return { path: resolve(path), architecture, version, sha256 };
}

/** False for a checkout or the npm package, which do not include Node.js. */
export function isInstalledFromArchive(): boolean {
  return existsSync(keptArchive);
}

/** The archive of this installation; undefined for a checkout or the npm package. */
export function installedArchive(): Archive | undefined {
  if (!isInstalledFromArchive()) return undefined;
  return {
    path: keptArchive,
    architecture: ownArchitecture,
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
  const prefix = isInstalledFromArchive() ? ['--prefix', resolve(checkoutRoot, '../../..')] : [];
  const args = [installScript, '--archive', path, '--sha256', sha256, ...prefix, 'upgrade', 'apply', ...flags];

  process.on('SIGINT', () => {}); // Ignore Ctrl-C here: install.sh receives it too, and rolls back.
  const installer = spawn('sh', args, { stdio: 'inherit', env: { ...process.env, FLOTILLA_STATE_DIR: stateDir } });
  const [code] = await once(installer, 'exit');
  return code ?? 1;
}
