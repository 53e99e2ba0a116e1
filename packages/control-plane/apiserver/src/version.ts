import { kubernetesRelease, kubernetesVersion } from '@flotilla/process';

/** Build metadata that the bundler substitutes for `flotillaBuild`. Absent in unbundled builds. */
interface Build {
  readonly gitCommit: string;
  /** `clean`, or `dirty` if the sources had uncommitted changes. */
  readonly gitTreeState: string;
  readonly buildDate: string;
}

const build: Partial<Build> = JSON.parse((globalThis as { readonly flotillaBuild?: string }).flotillaBuild ?? '{}');

/**
 * The `/version` response: the Kubernetes release that is served, with Flotilla's build metadata.
 */
export const versionInfo = {
  major: '1',
  minor: String(kubernetesRelease.minor),
  emulationMajor: '1',
  emulationMinor: String(kubernetesRelease.minor),
  minCompatibilityMajor: '1',
  minCompatibilityMinor: String(kubernetesRelease.minor - 1),
  gitVersion: kubernetesVersion,
  gitCommit: build.gitCommit ?? '',
  gitTreeState: build.gitTreeState ?? '',
  buildDate: build.buildDate ?? '1970-01-01T00:00:00Z',
  goVersion: `node${process.versions.node}`,
  compiler: 'tsc',
  platform: `${process.platform}/${process.arch === 'x64' ? 'amd64' : process.arch}`,
} as const;
