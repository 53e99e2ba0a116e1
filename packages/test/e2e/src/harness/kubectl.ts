import { spawnSync } from 'node:child_process';
import { readdirSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { findProgram, releaseRun } from '@flotilla/testing';

/** One kubectl binary of this machine. */
export interface KubectlBinary {
  readonly path: string;
  /** The kubectl's major and minor version, such as `1.27`. */
  readonly version: string;
  readonly tier: readonly (typeof releaseRun)[];
}

let minor: number | undefined;

/** @returns the minor version of the first kubectl on PATH, or 0 if there is none */
export function kubectlMinor(): number {
  const version = (): string => spawnSync('kubectl', ['version', '--client', '--output=json'], { encoding: 'utf8' }).stdout ?? '';
  minor ??= Number(/"gitVersion": "v1\.(\d+)/.exec(version())?.[1] ?? 0);
  return minor;
}

/** The kubectl binaries to test with: the oldest of those named like `kubectl.1.27` next to any kubectl on PATH, if any, then the first on PATH. */
export function kubectlBinaries(): readonly KubectlBinary[] {
  const installed = (process.env['PATH'] ?? '').split(delimiter).flatMap((directory) => findProgram('kubectl', directory) ?? []);
  const versioned = installed
    .map((path) => dirname(realpathSync(path)))
    .flatMap((directory) =>
      readdirSync(directory).flatMap((file) => {
        const version = /^kubectl\.(1\.\d+)$/.exec(file)?.[1];
        return version === undefined ? [] : [{ path: join(directory, file), version }];
      }),
    )
    .sort((a, b) => Number(a.version.slice(2)) - Number(b.version.slice(2)));
  const [first = 'kubectl'] = installed;
  // Prefer the newest versioned binary next to `kubectl`, because such a `kubectl` is only a dispatcher that
  // costs an extra API request.
  const newest = versioned.findLast(({ path }) => dirname(path) === dirname(realpathSync(first))) ?? {
    path: first,
    version: `1.${kubectlMinor()}`,
  };
  const oldest = versioned.slice(0, 1).filter(({ path }) => path !== newest.path);
  return [...oldest.map((one) => ({ ...one, tier: [releaseRun] })), { ...newest, tier: [] }];
}
