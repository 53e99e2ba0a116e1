import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesObject } from '@flotilla/api';
import { ConfigError } from '@flotilla/process';
import { readManifests } from '../addons/read-manifests.js';

export type FileSelection = {
  /** Files and directories. `-` is standard input. */
  readonly filename: readonly string[];
  readonly recursive?: boolean | undefined;
};

export interface Manifest {
  readonly object: KubernetesObject;
  /** The object's file, or `STDIN`. */
  readonly source: string;
}

/**
 * Lists the files that `kubectl apply -f` reads, in its order. Only a file that is found in a directory needs an extension.
 * @throws ConfigError
 */
export function manifestFiles({ filename, recursive = false }: FileSelection): string[] {
  if (filename.filter((path) => path === '-').length > 1)
    throw new ConfigError('standard input can be read only once; pass "-f -" once');

  return filename.flatMap((path) => {
    if (/^https?:\/\//.test(path)) throw new ConfigError(`${path} is a URL; download the file first, or use kubectl`);
    if (path === '-' || !statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];

    const files = filesIn(path, recursive);
    if (files.length > 0) return files;
    const advice = recursive ? '' : '; pass -R to read its subdirectories';
    throw new ConfigError(`error reading ${path}: it has no file that ends in .json, .yaml or .yml${advice}`);
  });
}

function filesIn(directory: string, recursive: boolean): string[] {
  const entries = readdirSync(directory, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  return entries.flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return recursive ? filesIn(path, recursive) : [];
    return /\.(ya?ml|json)$/.test(path) ? [path] : [];
  });
}

/**
 * Reads the objects of all selected files. Lists are flattened.
 * @throws ConfigError if any file cannot be read or parsed
 */
export function readManifestFiles(selection: FileSelection, warn?: (warning: string) => void): Manifest[] {
  return manifestFiles(selection).flatMap((path) => {
    const source = path === '-' ? 'STDIN' : path;
    return readManifests(path, warn).map((object) => ({ object, source }));
  });
}
