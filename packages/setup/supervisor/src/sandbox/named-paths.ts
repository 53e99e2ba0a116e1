import { readdirSync, type Stats, statSync } from 'node:fs';
import { dirname, isAbsolute, join, parse, resolve } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { FileTooLargeError, readLimited } from '@flotilla/system';

/** A directory in which a daemon creates files. */
export interface OutputDirectory {
  readonly path: string;
  readonly flag: string;
  /** Whether the daemon creates entries of this name. */
  isOwn(name: string): boolean;
}

/** The paths in a daemon's flags, and in the configuration files that those name. */
export interface NamedPaths {
  /** Files and Unix sockets. They need not exist yet. */
  readonly inputs: ReadonlySet<string>;
  readonly outputs: readonly OutputDirectory[];
  /** The commands of kubeconfigs' credential plugins. */
  readonly plugins: readonly string[];
}

const besideFile = (file: string) => ({ path: dirname(file), isOwn: (name: string) => name.startsWith(parse(file).name) });
const holding = (names: RegExp) => (path: string) => ({ path, isOwn: (name: string) => names.test(name) });

const outputFlags = new Map([
  ['data-dir', holding(/^(member|disk-alarm)/)],
  ['snapshot-schedule-dir', holding(/-\d{8}T\d{6}Z-/)],
  ['checkpoint-dir', holding(/\.checkpoint/)],
  ['members-file', besideFile],
  ['audit-log-path', besideFile],
]);

/** Flags and fields whose file may name more files. `path` is the field of an AdmissionConfiguration. */
const configurationKey = /config|^path$/i;
/** Flags and fields whose value may be a relative path. */
const fileKey = /(file|config|path|certificate|authority|key|ca)$/i;

/** @param args flags as `--name=value` */
export async function namedPaths(args: readonly string[]): Promise<NamedPaths> {
  const inputs = new Set<string>();
  const outputs = new Map<string, OutputDirectory>();
  const plugins: string[] = [];
  const parsed = new Set<string>();

  const visit = async (key: string, value: unknown, bases: readonly string[]): Promise<void> => {
    if (value instanceof Object) {
      if (key === 'exec' && 'command' in value) plugins.push(String(value.command));
      for (const [field, inner] of Object.entries(value)) await visit(Array.isArray(value) ? key : field, inner, bases);
    }
    if (typeof value !== 'string' || value === '' || value === '-') return;

    const output = outputFlags.get(key)?.(resolve(value));
    if (output !== undefined) {
      if (!outputs.has(key)) outputs.set(key, { ...output, flag: key });
      return;
    }

    for (const path of pathsIn(key, value, bases)) {
      const names = /dir$/i.test(key) && statOf(path)?.isDirectory() ? readdirSync(path) : [''];
      for (const name of names) inputs.add(join(path, name));
      if (!configurationKey.test(key) || parsed.has(path)) continue;
      parsed.add(path);
      await visit('', await readDocuments(path), ['.', dirname(path)]);
    }
  };

  const flags = args.map((arg) => /^--([^=]+)=(.*)$/s.exec(arg) ?? []);
  // The first visit of an output flag sets its directory, so visit in order of precedence:
  // the last flag wins, and any flag wins over the `--config` file.
  flags.reverse().sort((a, b) => Number(a[1] === 'config') - Number(b[1] === 'config'));
  for (const [, flag = '', value] of flags) await visit(flag, value, ['.']);
  return { inputs, outputs: [...outputs.values()], plugins };
}

/** A value may be a list, or `CERT,KEY:NAMES` as in `--tls-sni-cert-key`. */
function pathsIn(key: string, value: string, bases: readonly string[]): readonly string[] {
  const text = value.replace(/^unix:\/\//, '');
  if (text.includes('://') || /[\n\0]/.test(text)) return [];
  return [...new Set([text, ...text.split(/[,:]/)])].flatMap((part) => {
    if (isAbsolute(part)) return resolve(part);
    return fileKey.test(key) ? bases.map((base) => resolve(base, part)).filter((path) => statOf(path)?.isFile()) : [];
  });
}

/** A file that is too large or cannot be parsed names nothing; the daemon reports its error. */
async function readDocuments(path: string): Promise<unknown> {
  if (!statOf(path)?.isFile()) return undefined;
  let bytes: Buffer;
  try {
    bytes = readLimited(path);
  } catch (error) {
    if (error instanceof FileTooLargeError) return undefined;
    throw error;
  }

  try {
    return JSON.parse(bytes.toString());
  } catch {
    // Imported lazily, because the parser is large and most machines have only JSON.
    const { parseConfigDocuments } = await import('@flotilla/yaml');
    try {
      return parseConfigDocuments(bytes, { allowsDuplicates: true });
    } catch {
      return undefined;
    }
  }
}

/** @returns undefined if the path leads to nothing */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    return ignoreCodes('ENOTDIR', 'ENAMETOOLONG', 'ELOOP', 'EACCES')(error);
  }
}
