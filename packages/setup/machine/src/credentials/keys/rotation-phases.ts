import { keyFileNames } from '@flotilla/cluster';
import type { KeyFiles } from '../../local/key-files.js';

/** A phase of a CA rotation. It maps a control plane's files to the changed ones, and changes nothing if it has passed. */
export type Phase = (files: KeyFiles) => KeyFiles;

type NextKeys = Readonly<Record<string, string>>;

const nextKeysOf = (files: KeyFiles): NextKeys => JSON.parse(files[keyFileNames.rotation] ?? '{}');

function bundles(files: KeyFiles, next: NextKeys, combine: (previous: string, added: string) => string): KeyFiles {
  const trusted = Object.entries(next).filter(([name]) => /\.(crt|pub)$/.test(name));
  return Object.fromEntries(
    trusted.map(([name, added]) => [name, combine(`${files[name]?.replace(added, '').trim()}\n`, added)]),
  );
}

/** The new keys are trusted, and the previous ones sign. A rotation that has begun keeps its own new keys. */
export function trustNextKeys(next: NextKeys): Phase {
  return (files) =>
    files[keyFileNames.rotation]
      ? {}
      : { [keyFileNames.rotation]: JSON.stringify(next), ...bundles(files, next, (previous, added) => previous + added) };
}

/** The new keys sign, and the previous ones are still trusted. */
export const signWithNextKeys: Phase = (files) => {
  const next = nextKeysOf(files);
  return { ...next, ...bundles(files, next, (previous, added) => added + previous), ...keepSigningKey(files) };
};

/** Backup schedules are encrypted with the key, and one whose owner has left the cluster has no other copy. */
function keepSigningKey(files: KeyFiles): KeyFiles {
  if (!files[keyFileNames.rotation] || signsWithNextKeys(files)) return {};
  const earlier: readonly string[] = JSON.parse(files[keyFileNames.previousSigningKeys] ?? '[]');
  return { [keyFileNames.previousSigningKeys]: JSON.stringify([files['sa.key'], ...earlier]) };
}

export const dropPreviousKeys: Phase = (files) =>
  signsWithNextKeys(files) ? { ...nextKeysOf(files), [keyFileNames.rotation]: null } : {};

export function signsWithNextKeys(files: KeyFiles): boolean {
  return files['sa.key'] === nextKeysOf(files)['sa.key'];
}
