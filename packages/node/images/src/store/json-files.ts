import { randomBytes } from 'node:crypto';
import { open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** Writes a file atomically and durably. */
export async function writeJson(path: string, value: unknown): Promise<void> {
  const next = `${path}.${randomBytes(6).toString('hex')}.new`;
  try {
    await writeFile(next, JSON.stringify(value), { mode: 0o644, flush: true });
    await rename(next, path);
    const dir = await open(dirname(path));
    await dir.sync().finally(() => dir.close());
  } catch (error) {
    await rm(next, { force: true });
    throw error;
  }
}

/** @returns undefined if the file is missing or was truncated by a power failure */
export async function readJson<T>(path: string): Promise<T | undefined> {
  try {
    return JSON.parse(await readFile(path, 'utf8')) as T; // The cast is safe, because only `writeJson` writes these files.
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Reads all JSON files in a directory, skipping those that are deleted concurrently. */
export async function readAll<T>(folder: string): Promise<T[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.json')).sort();
  const values = await Promise.all(names.map((name) => readJson<T>(join(folder, name))));
  return values.filter((value) => value !== undefined);
}
