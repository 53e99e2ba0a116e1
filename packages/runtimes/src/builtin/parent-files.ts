import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { StartedRecord } from '../local/container-files.js';
import { identityOf } from '../local/proc.js';

/** `started`, which `launch/init.sh` writes as it becomes the container's program. @returns undefined until then */
export function readStarted(dir: string): StartedRecord | undefined {
  const file = readWhole(join(dir, 'started'));
  return file === undefined ? undefined : { container: identityOf(file.text), startedAtMs: file.atMs };
}

/** `code`, which `launch/container.sh` writes when the container has ended. */
export function readExitCode(dir: string): { readonly code: number; readonly atMs: number } | undefined {
  const file = readWhole(join(dir, 'code'));
  return file === undefined ? undefined : { code: Number(file.text), atMs: file.atMs };
}

/** What went wrong before the container's own program ran; empty when nothing did. */
export function readFailure(dir: string): string {
  try {
    return readFileSync(join(dir, 'fail'), 'utf8').trim();
  } catch {
    return '';
  }
}

/** A shell writes a line at once, but the file is there before the line is. */
function readWhole(path: string): { readonly text: string; readonly atMs: number } | undefined {
  try {
    const text = readFileSync(path, 'utf8');
    return text.endsWith('\n') ? { text: text.trim(), atMs: statSync(path).mtimeMs } : undefined;
  } catch {
    return undefined;
  }
}
