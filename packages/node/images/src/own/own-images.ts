import { constants } from 'node:fs';
import { access, readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { checkoutRoot } from '@flotilla/system';
import type { StoredImage } from '../image.ts';
import { ImageError } from '../image-error.ts';
import { parseReference } from '../reference.ts';
import type { ImageStore } from '../store/image-store.ts';
import { type LocalFile, type LocalImage, packLocalImage } from './pack-local-image.ts';
import { externalBuiltins, sharedLibraries } from './shared-libraries.ts';

/** The JSON description of a built-in image's program. Paths are relative to the JSON file. */
interface OwnProgram {
  readonly name: string;
  readonly command: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value: string }[];
}

const programsDir = join(checkoutRoot, 'packages/node/kubelet/images');
const searchPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Tools for `kubectl exec`, for probes, and for the copy of data into a claim. Those that the host lacks are omitted. */
const shellTools = ['cat', 'date', 'env', 'find', 'hostname', 'id', 'ls', 'sleep', 'sync', 'tar', 'touch'];

const baseFiles: readonly LocalFile[] = [
  { path: '/tmp', folderMode: 0o1777 },
  { path: '/etc/passwd', text: 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/nonexistent:/bin/false\n' },
  { path: '/etc/group', text: 'root:x:0:\nnogroup:x:65534:\n' },
  { path: '/etc/nsswitch.conf', text: 'passwd: files\ngroup: files\nhosts: files dns\n' },
];

/**
 * Builds the images `flotilla/hello` and `flotilla/pause` from this machine's current Node.js,
 * shell and libraries, unless they are up to date. No registry is contacted.
 */
export async function ensureBuiltinImages(store: ImageStore): Promise<readonly StoredImage[]> {
  return Promise.all(Object.keys(ownPrograms).map(async (program) => packLocalImage(store, await ownImage(program))));
}

/**
 * Returns the built-in image that a reference names, with any tag, for import into a CRI runtime.
 */
export async function findBuiltinImage(reference: string): Promise<LocalImage | undefined> {
  const program = Object.keys(ownPrograms).find((name) => parseReference(reference).repository === `docker.io/flotilla/${name}`);
  return program === undefined ? undefined : { ...(await ownImage(program)), name: reference };
}

/** The built-in images, each with the additional tools that it contains. */
const ownPrograms: Readonly<Record<string, readonly string[]>> = { hello: ['sh', ...shellTools], pause: ['sh', 'env', 'sleep'] };

async function ownImage(program: string): Promise<LocalImage> {
  const path = join(programsDir, `${program}.json`);
  // The cast is safe, because the JSON file ships with Flotilla.
  const { name, command, env = [] } = JSON.parse(await readFile(path, 'utf8')) as OwnProgram;
  const found = await Promise.all((ownPrograms[program] ?? []).map(findProgram));
  const programs = [...found.filter((tool) => tool !== undefined), ...(command[0] === 'node' ? [process.execPath] : [])];
  const files = new Map<string, LocalFile>(baseFiles.map((file) => [file.path, file]));
  const add = (file: LocalFile) => files.set(file.path, file);
  for (const tool of programs) {
    // Keep the host's path: some programs locate their libraries relative to the executable.
    const source = await realpath(tool);
    add({ path: source, source });
    const called = join('/bin', basename(tool));
    if (called !== source) add({ path: called, linkTo: source });
  }
  for (const library of await sharedLibraries(programs)) add({ path: library, source: library });
  if (command[0] === 'node')
    for (const path of externalBuiltins(process.config.target_defaults.defines)) add({ path, source: await realpath(path) });
  const inImage = (element: string) => {
    if (!element.startsWith('./')) return element;
    const source = resolve(dirname(path), element);
    const own = join('/', relative(programsDir, source));
    add({ path: own, source });
    return own;
  };
  const Entrypoint = command.map(inImage);
  const Env = [`PATH=${searchPath}`, ...env.map(({ name: key, value }) => `${key}=${value}`)];
  return { name, files: [...files.values()], config: { Entrypoint, Env } };
}

async function findProgram(name: string): Promise<string | undefined> {
  for (const folder of searchPath.split(':')) {
    const path = join(folder, name);
    if (
      await access(path, constants.X_OK).then(
        () => true,
        () => false,
      )
    )
      return path;
  }
  if (name === 'sh') throw new ImageError('FailedPrecondition', 'cannot build the image: "sh" was not found on this host');
  return undefined;
}
