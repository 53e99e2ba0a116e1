import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';

export interface TableFile {
  readonly path: string;
  readonly bytes: number;
}

/**
 * Finds the output of a LevelDB compaction that failed. LevelDB deletes it only when the database is next opened, which itself
 * needs free space.
 *
 * A table counts only if the current version lacks it and it was written after the manifest. The second condition protects
 * a table whose manifest record reached the disk although the write reported an error.
 *
 * @param description the property `leveldb.sstables`, with a line such as " 12:4096['a' @ 1 : 1 .. 'b' @ 2 : 1]" per table
 */
export async function findAbandonedTables(directory: string, description: string): Promise<TableFile[]> {
  const live = new Set([...description.matchAll(/^ (\d+):\d+\[/gm)].map(([, number]) => Number(number)));
  const manifestName = (await readFile(join(directory, 'CURRENT'), 'utf8')).trim();
  const manifest = await stat(join(directory, manifestName), { bigint: true });
  const abandoned: TableFile[] = [];
  for (const name of await readdir(directory)) {
    if (!/^\d+\.ldb$/.test(name) || live.has(Number.parseInt(name, 10))) continue;
    const path = join(directory, name);
    const table = await stat(path, { bigint: true }).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    if (table !== undefined && table.mtimeNs > manifest.mtimeNs) abandoned.push({ path, bytes: Number(table.size) });
  }
  return abandoned;
}
