import type { Machine } from '@flotilla/cluster';

/** The entry of `keys.json` that has the `Setup`, as JSON. Manifests and flags may be as secret as keys. */
export const setupName = 'setup.json';

/** What a cluster keeps outside its store. Older backups have none. */
export interface Setup {
  /** The files of the manifests directory, in base64, by their paths in it. */
  readonly manifests: Readonly<Record<string, string>>;
  /** Without credentials: a backup file must not give access to a repository. */
  readonly schedules: readonly { readonly location: string; readonly everyMs: number; readonly keep: number }[];
  /** The control plane that created the backup, in a cluster of machines. */
  readonly machine?: Machine | undefined;
  /** The addresses of all nodes. */
  readonly addresses: readonly string[];
}
