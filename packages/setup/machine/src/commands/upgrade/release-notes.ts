import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot } from '@flotilla/cluster';
import { isOlderVersion } from '@flotilla/process';

/** The release notes are part of every installation. */
const notesDirectory = join(checkoutRoot, 'packages/docs/releases');

/** The paths of the notes of each release that one of the machines has not reached, oldest first. */
export function pendingReleaseNotes(versions: readonly (string | undefined)[]): readonly string[] {
  return readdirSync(notesDirectory)
    .flatMap((file) => /^(\d+\.\d+)\.md$/.exec(file)?.[1] ?? [])
    .filter((release) => versions.some((version) => version !== undefined && isOlderVersion(version, release)))
    .sort((a, b) => (isOlderVersion(a, b) ? -1 : 1))
    .map((release) => join(notesDirectory, `${release}.md`));
}
