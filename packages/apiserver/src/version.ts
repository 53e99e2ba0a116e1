import { kubernetesVersion } from '@flotilla/process';

/** What the bundler knows of the sources, and puts in the place of this name; absent where the compiler's own files run. */
interface Build {
  readonly gitCommit: string;
  /** `clean`, or `dirty` when the sources are not quite those of the commit. */
  readonly gitTreeState: string;
  readonly buildDate: string;
}

const build = (globalThis as { readonly flotillaBuild?: Build }).flotillaBuild;

/** What `/version` answers: the Kubernetes release whose schemas are served, with our own build metadata. */
export const versionInfo = {
  major: '1',
  minor: '34',
  emulationMajor: '1',
  emulationMinor: '34',
  minCompatibilityMajor: '1',
  minCompatibilityMinor: '33',
  gitVersion: kubernetesVersion,
  gitCommit: build?.gitCommit ?? '',
  gitTreeState: build?.gitTreeState ?? '',
  buildDate: build?.buildDate ?? '1970-01-01T00:00:00Z',
  goVersion: `node${process.versions.node}`,
  compiler: 'tsc',
  platform: `${process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`,
} as const;
