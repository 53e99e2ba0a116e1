import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreCodes } from '@flotilla/base';

/** The supervisor parses each file in its own memory. */
export const manifestBytesMax: number = 16 * 2 ** 20;

export function manifestsDirectory({ root }: { readonly root: string }): string {
  return join(root, 'manifests');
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
