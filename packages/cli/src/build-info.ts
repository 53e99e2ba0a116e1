import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot } from '@flotilla/cluster';

interface Build {
  readonly gitCommit: string;
  readonly buildDate: string;
}

/** Set by the bundler; see `scripts/bundle.mjs`. */
const build: Partial<Build> = JSON.parse((globalThis as { readonly flotillaBuild?: string }).flotillaBuild ?? '{}');

export interface BuildMetadata extends Build {
  /** The package's version. */
  readonly version: string;
}

/** The version, commit and build date of this installation. */
export function buildMetadata(): BuildMetadata {
  const { version } = JSON.parse(readFileSync(join(checkoutRoot, 'package.json'), 'utf8')) as { readonly version: string };
  return { version, gitCommit: build.gitCommit ?? '', buildDate: build.buildDate ?? '' };
}
