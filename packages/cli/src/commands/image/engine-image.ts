import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { ConfigError } from '@flotilla/base';
import { parseReference } from '@flotilla/images';

export const engines = ['docker', 'podman'] as const;

export interface EngineImage {
  /** The qualified reference, unless the image was selected by its ID. */
  readonly name: string | undefined;
  readonly archive: AsyncIterable<Buffer>;
}

/**
 * Finds an image in Docker, or else in Podman.
 * @returns undefined if the argument of `image load` is a file or standard input
 * @throws ConfigError if neither has the image
 */
export function findEngineImage(argument: string): EngineImage | undefined {
  if (/^[-./~]|\.(tar|tgz|gz|zst)$/.test(argument) || existsSync(argument)) return undefined;
  const isId = /^(sha256:)?[0-9a-f]{12,64}$/.test(argument);
  const reference = isId ? undefined : parseReference(argument);
  // Without a tag, Docker would save all of the repository.
  const image = reference?.tag === 'latest' ? argument.replace(/(:latest)?$/, ':latest') : argument;
  const problems: string[] = [];
  for (const engine of engines) {
    const { status, stderr, error } = spawnSync(engine, ['image', 'inspect', '--format={{.Id}}', image], { encoding: 'utf8' });
    if (status === 0) return { name: reference?.name, archive: saveImage(engine, image) };
    problems.push(error === undefined ? `${engine}: ${stderr.trim().split('\n').at(-1)}` : `${engine} is not installed`);
  }
  throw new ConfigError(`"${argument}" is neither a file nor an image of Docker or Podman (${problems.join('; ')})`);
}

/** Streams the archive of `docker save` or `podman save`. */
export async function* saveImage(engine: string, image: string, signal?: AbortSignal): AsyncGenerator<Buffer> {
  const child = spawn(engine, ['save', image], { stdio: ['ignore', 'pipe', 'pipe'], signal });
  const ended = Promise.all([text(child.stderr), once(child, 'close')]);
  ended.catch(() => {}); // An abort rejects it before it is awaited.
  yield* child.stdout;
  const [errors, [code]] = await ended;
  if (code !== 0) throw new ConfigError(`${engine} save ${image} failed: ${errors.trim()}`);
}
