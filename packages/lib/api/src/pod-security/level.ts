import { type FieldError, invalid } from '../errors/field-error.js';

export type PodSecurityLevel = 'privileged' | 'baseline' | 'restricted';

/** A Pod Security level, pinned to a Kubernetes version. */
export interface LevelVersion {
  readonly level: PodSecurityLevel;
  /** The Kubernetes minor version, such as 34, or `latest`. */
  readonly version: number | 'latest';
}

/** The level of each Pod Security admission mode, from a namespace's labels. */
export interface PodSecurityPolicy {
  readonly enforce: LevelVersion;
  readonly audit: LevelVersion;
  readonly warn: LevelVersion;
}

const strictness: readonly string[] = ['privileged', 'baseline', 'restricted'] satisfies PodSecurityLevel[];
const prefix = 'pod-security.kubernetes.io/';
const modes = ['enforce', 'audit', 'warn'] as const;
const policyLabels = modes.flatMap((mode) => [`${prefix}${mode}`, `${prefix}${mode}-version`]);
const unrestricted: LevelVersion = { level: 'privileged', version: 'latest' };

/** The policy of a namespace without Pod Security labels. */
const defaultPodSecurity: PodSecurityPolicy = { enforce: unrestricted, audit: unrestricted, warn: unrestricted };

/** Formats a level and its version, such as `restricted:latest` or `baseline:v1.30`. */
export function levelVersionText({ level, version }: LevelVersion): string {
  return `${level}:${version === 'latest' ? version : `v1.${version}`}`;
}

export function sameLevelVersion(a: LevelVersion, b: LevelVersion): boolean {
  return a.level === b.level && a.version === b.version;
}

/** Negative if `a` is less strict than `b`, zero if they are equal, and positive otherwise. */
export function compareLevels(a: PodSecurityLevel, b: PodSecurityLevel): number {
  return strictness.indexOf(a) - strictness.indexOf(b);
}

/**
 * Parses a namespace's `pod-security.kubernetes.io/…` labels. An invalid level counts as
 * `restricted` for enforce and as `privileged` for audit and warn. Without a warn label, warn is
 * raised to the level of the enforce label.
 * @param defaults used for absent labels
 */
export function podSecurityPolicyOf(
  labels: Readonly<Record<string, string | undefined>> = {},
  defaults: PodSecurityPolicy = defaultPodSecurity,
): {
  readonly policy: PodSecurityPolicy;
  readonly errors: readonly FieldError[];
} {
  if (!policyLabels.some((label) => label in labels)) return { policy: defaults, errors: [] };
  const errors: FieldError[] = [];
  const read = (mode: (typeof modes)[number], unreadable: PodSecurityLevel): LevelVersion => ({
    level: readLevel(labels, `${prefix}${mode}`, unreadable, errors) ?? defaults[mode].level,
    version: readVersion(labels, `${prefix}${mode}-version`, errors) ?? defaults[mode].version,
  });
  const enforce = read('enforce', 'restricted');
  const audit = read('audit', 'privileged');
  const readable = labels[`${prefix}enforce`] === enforce.level;
  const warn = read('warn', 'privileged');
  const implied = readable && labels[`${prefix}warn`] === undefined && compareLevels(enforce.level, warn.level) > 0;
  if (!implied) return { policy: { enforce, audit, warn }, errors };
  const version = labels[`${prefix}warn-version`] === undefined ? enforce.version : warn.version;
  return { policy: { enforce, audit, warn: { level: enforce.level, version } }, errors };
}

type Labels = Readonly<Record<string, string | undefined>>;

function readLevel(
  labels: Labels,
  name: string,
  unreadable: PodSecurityLevel,
  errors: FieldError[],
): PodSecurityLevel | undefined {
  const text = labels[name];
  if (text === undefined) return undefined;
  // The cast is safe, because `strictness` contains only levels.
  if (strictness.includes(text)) return text as PodSecurityLevel;
  errors.push(invalid(`metadata.labels[${name}]`, text, `must be one of ${strictness.join(', ')}`));
  return unreadable;
}

function readVersion(labels: Labels, name: string, errors: FieldError[]): LevelVersion['version'] | undefined {
  const text = labels[name];
  if (text === undefined || text === 'latest') return text;
  const minor = /^v1\.(0|[1-9]\d{0,5})$/.exec(text)?.[1];
  if (minor !== undefined) return Number(minor);
  errors.push(invalid(`metadata.labels[${name}]`, text, 'must be "latest" or "v1.x"'));
  return 'latest';
}
