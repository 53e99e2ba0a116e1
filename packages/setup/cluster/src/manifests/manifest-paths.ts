import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';
import { fileLimits, readLimited } from '@flotilla/system';

export function manifestsDirectory({ root }: { readonly root: string }): string {
  return join(root, 'manifests');
}

/** @throws if the file is too large, unreadable, or not a regular one, which could block the reader */
export function readKeptManifest(path: string): Buffer {
  if (!statSync(path).isFile()) throw new Error('it is not a regular file');
  return readLimited(path, fileLimits.keptManifest);
}

/** Hidden entries, such as `.git` and editors' files, are skipped. Links to subdirectories are not followed, because they can form loops. */
export function manifestPaths(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .filter(({ name }) => !name.startsWith('.'))
      .flatMap((entry) => {
        const path = join(directory, entry.name);
        if (entry.isDirectory()) return manifestPaths(path);
        return /\.(ya?ml|json)$/i.test(path) ? path : [];
      })
      .sort();
  } catch (error) {
    return ignoreCodes('ENOENT')(error) ?? [];
  }
}
