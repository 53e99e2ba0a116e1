import { execFile } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, normalize } from 'node:path';
import { promisify } from 'node:util';
import { readMounts } from '../mount-table.js';
import { RuntimeError } from '../runtime.js';

const run = promisify(execFile);

/** What runs inside a container before its own program, and comes from the host. */
const programs = ['mount', 'umount', 'mkdir', 'setpriv', 'env'];
export const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
const devFolder = '/dev';

/**
 * Copies the host's programs with the libraries and the loader that they need into one folder: they run in any root file system, of another
 * C library or none. A folder that is complete stays.
 * @throws RuntimeError naming a program that the host lacks
 */
async function copyTools(folder: string): Promise<void> {
  if (existsSync(folder)) return;
  const fresh = `${folder}.${process.pid}`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(fresh, { recursive: true, mode: 0o755 });
  for (const program of programs) {
    const path = await findProgram(program);
    copyFileSync(path, join(fresh, program));
    const { stdout } = await run('ldd', [path]);
    for (const library of librariesIn(stdout))
      copyFileSync(library, join(fresh, isLoader(library) ? 'ld.so' : basename(library)));
  }
  renameSync(fresh, folder);
}

/** Puts a program of ours beside them, where running containers see it, too. @returns its path in containers */
export function addTool(dir: string, name: string, program: Buffer): string {
  const path = join(toolsFolder(dir), name);
  if (!existsSync(path)) {
    const fresh = `${path}.${process.pid}`;
    writeFileSync(fresh, program);
    chmodSync(fresh, 0o755); // whatever the umask is
    renameSync(fresh, path);
  }
  return `/dev/.init/${name}`;
}

function toolsFolder(dir: string): string {
  return join(dir, 'tools');
}

/** The files that ldd(1) names. */
export function librariesIn(ldd: string): string[] {
  return [...ldd.matchAll(/(\/\S+) \(0x/g)].map(([, path]) => path ?? '');
}

function isLoader(library: string): boolean {
  return /\/ld[-.\w]*\.so/.test(library);
}

async function findProgram(name: string): Promise<string> {
  const folders = ['/usr/bin', '/bin', '/usr/sbin', '/sbin', ...(process.env['PATH'] ?? '').split(':')];
  const path = folders.map((folder) => join(folder, name)).find((candidate) => existsSync(candidate));
  if (path === undefined) throw new RuntimeError(`containers need the program "${name}" of this machine, which is not there`);
  return realpathSync(path);
}

/**
 * A `/dev` that every container is given with one mount: the host's harmless devices, and the tools in `.init`. It stays mounted for as
 * long as the mount namespace lives.
 */
export async function prepareDevices(dir: string): Promise<string> {
  const [tools, dev] = [toolsFolder(dir), join(dir, 'dev')];
  await copyTools(tools);
  if ((await readMounts()).some(({ path }) => path === dev)) return dev;
  mkdirSync(dev, { recursive: true });
  await run('mount', ['-t', 'tmpfs', '-o', 'mode=755,nosuid,noexec', 'tmpfs', dev]);
  layOutDevices(dev);
  for (const name of devices) await run('mount', ['--bind', join(devFolder, name), join(dev, name)]);
  await run('mount', ['--bind', tools, join(dev, '.init')]);
  await run('mount', ['-o', 'remount,bind,ro', join(dev, '.init')]);
  await run('mount', ['-o', 'remount,bind,ro', dev]);
  return dev;
}

const commonFiles = [...devices, 'termination-log'];
const commonFolders = ['pts', 'shm', 'mqueue', '.init', '.host'];
const links = { fd: '/proc/self/fd', stdin: 'fd/0', stdout: 'fd/1', stderr: 'fd/2', ptmx: 'pts/ptmx' };

/** Makes what is in a `/dev`: places for mounts, and links. */
export function layOutDevices(dev: string): void {
  for (const name of commonFiles) writeFileSync(join(dev, name), '');
  for (const name of commonFolders) mkdirSync(join(dev, name));
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(dev, name));
}

/** Everything else that the host has in `/dev`, for a container that is trusted with it. Only root of the machine itself can make it. */
export async function copyHostDevices(dev: string): Promise<void> {
  const own = [...commonFiles, ...commonFolders, ...Object.keys(links), 'console'];
  const others = readdirSync(devFolder).filter((name) => !own.includes(name));
  if (others.length > 0) await run('cp', ['-a', ...others.map((name) => join(devFolder, name)), dev]);
}

/** Whether the `/dev` of all has no place for this mount of a container. */
export function isForeignDevice(containerPath: string): boolean {
  const [, first, second] = normalize(containerPath).split('/');
  return first === 'dev' && second !== undefined && ![...commonFiles, ...commonFolders].includes(second);
}

/** Takes the devices away again. */
export async function removeDevices(dir: string): Promise<void> {
  const dev = join(dir, 'dev');
  if (!existsSync(dev) || readdirSync(dev).length === 0) return;
  await run('umount', ['-R', dev]);
}
