import { createPrivateKey } from 'node:crypto';
import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseCertificate, pathExists, writeFileAtomic } from '@flotilla/system';

const stagedSuffix = '.crt.next';

/** Durably writes a file that only its owner can read, creating private directories for it. */
export function writePrivate(path: string, text: string): void {
  writeFileAtomic(path, text, { directoryMode: 0o700 });
}

/** Replaces `STEM.key` and `STEM.crt`. A full disk keeps both old files, so they still match. */
export function writeKeyPair(stem: string, { key, cert }: { readonly key: string; readonly cert: string }): void {
  const staged = stem + stagedSuffix;
  writePrivate(staged, cert);
  try {
    writePrivate(`${stem}.key`, key);
    renameSync(staged, `${stem}.crt`);
  } finally {
    rmSync(staged, { force: true });
  }
}

/** Finishes each `writeKeyPair` that was killed after it had replaced the key, because no process can load such a pair. */
export function completeKeyPairs(directory: string): void {
  if (!pathExists(directory)) return;
  for (const name of readdirSync(directory).filter((file) => file.endsWith(stagedSuffix))) {
    const staged = join(directory, name);
    const stem = staged.slice(0, -stagedSuffix.length);
    if (!pathExists(`${stem}.key`)) continue;

    const key = createPrivateKey(readFileSync(`${stem}.key`));
    if (parseCertificate(readFileSync(staged))?.checkPrivateKey(key)) renameSync(staged, `${stem}.crt`);
  }
}
