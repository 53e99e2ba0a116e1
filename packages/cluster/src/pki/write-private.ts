import { writeFileAtomic } from '@flotilla/process';

/** Durably writes a file that only its owner can read, creating private directories for it. */
export function writePrivate(path: string, text: string): void {
  writeFileAtomic(path, text, { directoryMode: 0o700 });
}
