/** The data that this machine's Docker has. */

import { ConfigError } from '@flotilla/base';
import { printWarning } from '@flotilla/process';
import { type Application, markOf } from '@flotilla/records';
import { ProgramError, runProgram, streamProgram } from '@flotilla/system';
import type { DataCopy } from '../translate/data-directory.ts';

interface Container {
  readonly Config: { readonly Labels: Readonly<Record<string, string>> };
  readonly Mounts: readonly { readonly Type: string; readonly Name?: string; readonly Destination: string }[];
}

/** The directory that holds the data in the archive of `readData`. */
export const archiveRoot = 'flotilla-data';
const readerLabel = (application: Application): string => `flotilla.local/copy-for=${markOf(application)}`;
const silenceMsMax = 120_000;

async function docker(args: readonly string[], signal?: AbortSignal): Promise<string> {
  return (await runProgram(['docker', ...args], { signal })).stdout;
}

const lines = (text: string): readonly string[] => text.split('\n').filter((line) => line !== '');
const ofProject = (project: string): string => `--filter=label=com.docker.compose.project=${project}`;

/**
 * Lists each volume under its name, and the project's anonymous ones under `SERVICE:PATH` too.
 * @returns the engine's name of each
 * @throws ProgramError
 */
export async function findLocalVolumes(project: string, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
  const [names, ids] = await Promise.all([
    docker(['volume', 'ls', '--quiet'], signal).then(lines),
    docker(['ps', '--all', '--quiet', ofProject(project)], signal).then(lines),
  ]);

  const containers: readonly Container[] =
    ids.length === 0 ? [] : JSON.parse(await docker(['container', 'inspect', ...ids], signal));
  const anonymous = containers.flatMap(({ Config, Mounts }) =>
    Mounts.filter(({ Type, Name = '' }) => Type === 'volume' && /^[0-9a-f]{64}$/.test(Name)).map(
      ({ Name = '', Destination }) => [`${Config.Labels['com.docker.compose.service']}:${Destination}`, Name] as const,
    ),
  );
  return new Map([...names.map((name) => [name, name] as const), ...anonymous]);
}

/** @throws ConfigError if a container may write to the data, because the copy of a database would then be damaged */
export async function refuseRunningSources(project: string, copies: readonly DataCopy[], signal: AbortSignal): Promise<void> {
  if (copies.length === 0) return;
  const filters = [ofProject(project), ...copies.map(({ from }) => `--filter=volume=${from}`)];
  const lists = await Promise.all(filters.map((filter) => docker(['ps', '--format={{.Names}}', filter], signal)));
  const running = [...new Set(lists.flatMap(lines))];
  if (running.length > 0)
    throw new ConfigError(
      `the data could change while it is copied; stop its containers first: docker stop ${running.join(' ')}`,
    );
}

/**
 * Streams a volume or directory as a tar archive. The engine reads it, so files of any owner are included.
 * It leaves a container for `removeReaders`.
 * @param image any local one, because its container never starts
 */
export async function* readData(
  from: string,
  image: string,
  application: Application,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const mount = `--mount=type=${from.startsWith('/') ? 'bind' : 'volume'},"source=${from.replaceAll('"', '""')}",target=/${archiveRoot},readonly`;
  const options = ['--network=none', '--entrypoint=none', `--label=${readerLabel(application)}`, mount];
  const container = (await docker(['create', ...options, image], signal)).trim();
  yield* streamProgram(['docker', 'cp', `${container}:/${archiveRoot}`, '-'], { signal, idleTimeoutMs: silenceMsMax });
}

/**
 * Removes the containers of `readData`, including those of a command that was killed.
 * @throws ProgramError
 */
export async function removeReaders(application: Application): Promise<void> {
  const ids = lines(await docker(['ps', '--all', '--quiet', `--filter=label=${readerLabel(application)}`]));
  if (ids.length > 0) await docker(['rm', '--force', '--volumes', ...ids]);
}

/** As `removeReaders`, on a machine that need not have Docker. */
export async function cleanUpCopy(application: Application): Promise<void> {
  await removeReaders(application).catch((error: unknown) => {
    if (!(error instanceof ProgramError)) throw error;
    const command = `docker container prune --filter label=${readerLabel(application)}`;
    printWarning(`an interrupted copy may have left a container in Docker. On the machine that ran it, run: ${command}`);
  });
}
