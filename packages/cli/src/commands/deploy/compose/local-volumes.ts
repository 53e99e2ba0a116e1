import { runProgram } from '@flotilla/system';

interface Container {
  readonly Config: { readonly Labels: Readonly<Record<string, string>> };
  readonly Mounts: readonly { readonly Type: string; readonly Name?: string; readonly Destination: string }[];
}

/**
 * The volumes of this machine's Docker: each named one under its name, and the project's anonymous ones under `SERVICE:PATH`.
 * @returns the engine's name of each
 * @throws ProgramError
 */
export async function findLocalVolumes(project: string, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
  const docker = async (...args: readonly string[]) => (await runProgram(['docker', ...args], { signal })).stdout;
  const lines = (text: string) => text.split('\n').filter((line) => line !== '');
  const [names, ids] = await Promise.all([
    docker('volume', 'ls', '--quiet').then(lines),
    docker('ps', '--all', '--quiet', `--filter=label=com.docker.compose.project=${project}`).then(lines),
  ]);

  const containers: readonly Container[] = ids.length === 0 ? [] : JSON.parse(await docker('container', 'inspect', ...ids));
  const anonymous = containers.flatMap(({ Config, Mounts }) =>
    Mounts.filter(({ Type, Name = '' }) => Type === 'volume' && /^[0-9a-f]{64}$/.test(Name)).map(
      ({ Name = '', Destination }) => [`${Config.Labels['com.docker.compose.service']}:${Destination}`, Name] as const,
    ),
  );
  return new Map([...names.map((name) => [name, name] as const), ...anonymous]);
}
