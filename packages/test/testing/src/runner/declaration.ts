const tiers = ['default', 'all', 'release'] as const;
/** Each tier includes the ones before it. */
export type Tier = (typeof tiers)[number];

/** What a test file states in the `// @test` lines at its top; see "Declaring a file" in testing.md. */
export interface Declaration {
  readonly tier: Tier;
  /** The largest cluster of processes that the file starts. A file with a cluster is an end-to-end test. */
  readonly cluster: 'none' | 'small' | 'large';
  /** `own`, `package`, or the name of a process whose files share a cluster, a Docker engine or stubs. */
  readonly process: string;
  /** Whether the file may run the bundle. */
  readonly bundle: boolean;
  /** Whether the file also runs on the newest Node.js. */
  readonly smoke: boolean;
  /** Patterns of the pages, and of other packages' sources, that the file reads. */
  readonly reads: readonly string[];
  readonly timeoutMinutes: number;
}

export class DeclarationError extends Error {}

const marker = '// @test ';
const defaultTimeoutMinutes = 20;

export function includesTier(outer: Tier, inner: Tier): boolean {
  return tiers.indexOf(inner) <= tiers.indexOf(outer);
}

/**
 * @param path names the file in errors
 * @throws DeclarationError for a word that is unknown, repeated or not at the top of the file
 */
export function parseDeclaration(source: string, path: string): Declaration {
  const invalid = (reason: string) => new DeclarationError(`${path}: ${reason}`);
  const lines = source.replace(/^\uFEFF/, '').split('\n');
  const declaring = lines.filter((line) => /^\/\/\s*@test\b/.test(line));
  if (declaring.some((line, index) => line !== lines[index] || !line.startsWith(marker)))
    throw invalid(`a declaration must be at the top of the file, and start with "${marker}"`);

  let stated: Partial<Declaration> = {};
  const reads: string[] = [];
  for (const word of declaring.flatMap((line) => line.slice(marker.length).trim().split(/\s+/))) {
    const field = parseWord(word);
    if (field === undefined) throw invalid(`"${word}" is not a valid declaration`);
    if (Object.keys(field).some((key) => key in stated)) throw invalid(`"${word}" repeats an earlier word`);
    if (field.reads === undefined) stated = { ...stated, ...field };
    else reads.push(...field.reads);
  }
  const hasCluster = stated.cluster !== undefined;
  return {
    tier: 'default',
    cluster: 'none',
    process: hasCluster ? 'own' : 'package',
    bundle: hasCluster,
    smoke: false,
    timeoutMinutes: defaultTimeoutMinutes,
    reads,
    ...stated,
  };
}

function parseWord(word: string): Partial<Declaration> | undefined {
  if (word === 'bundle') return { bundle: true };
  if (word === 'smoke') return { smoke: true };
  const [, key, value = ''] = /^(\w+)=(.+)$/.exec(word) ?? [];
  if (key === 'tier' && (value === 'all' || value === 'release')) return { tier: value };
  if (key === 'cluster' && (value === 'small' || value === 'large')) return { cluster: value };
  if (key === 'process') return { process: value };
  if (key === 'reads') return { reads: value.split(',') };
  if (key === 'timeout' && /^[1-9]\d*m$/.test(value)) return { timeoutMinutes: Number.parseInt(value, 10) };
  return undefined;
}

/** Compiles a pattern of `reads`: a file or a directory, in which `*` matches within a name and `**` across names. */
export function pathMatcher(pattern: string): (path: string) => boolean {
  const escaped = pattern.replace(/[^\w*/-]/g, '\\$&');
  const expression = new RegExp(`^${escaped.replace(/\*+/g, (stars) => (stars === '*' ? '[^/]*' : '.*'))}(/|$)`);
  return (path) => expression.test(path);
}
