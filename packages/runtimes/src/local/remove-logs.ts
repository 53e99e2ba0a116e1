import { readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The log itself and what rotation made of it. */
export function removeLogs(logPath: string): void {
  const dir = dirname(logPath);
  const name = logPath.slice(dir.length + 1);
  try {
    for (const file of readdirSync(dir))
      if (file === name || file.startsWith(`${name}.`)) rmSync(join(dir, file), { force: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error; // fs errors carry a code
  }
}
