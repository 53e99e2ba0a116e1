import { listedMax } from './limits.js';

export function count(amount: number, noun: string): string {
  return `${amount} ${noun}${amount === 1 ? '' : 's'}`;
}

export function listText(items: readonly (string | number)[]): string {
  const unique = [...new Set(items)];
  const rest = unique.length - listedMax;
  return `${unique.slice(0, listedMax).join(', ') || 'none'}${rest > 0 ? ` and ${rest} more` : ''}`;
}

export function labelsText(labels: Readonly<Record<string, string>> = {}): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}

/** A kubectl command whose arguments are quoted for the shell. */
export function kubectl(namespace: string | undefined, ...args: readonly string[]): string {
  const quote = (arg: string) => (/^[\w@%+=:,./-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", `'\\''`)}'`);
  return ['kubectl', ...(namespace === undefined ? [] : ['-n', namespace]), ...args].map(quote).join(' ');
}

interface Named {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** `kubectl -n shop set image deployment/web …` */
export function kubectlOn({ kind = '', metadata }: Named, command: string, ...args: readonly string[]): string {
  return kubectl(metadata.namespace, ...command.split(' '), `${kind.toLowerCase()}/${metadata.name}`, ...args);
}

export function patchCommand(object: Named, patch: object): string {
  return kubectlOn(object, 'patch', `--type=${Array.isArray(patch) ? 'json' : 'merge'}`, '-p', JSON.stringify(patch));
}

/** The candidate that `name` is probably a typo of. */
export function nearMiss(name: string, candidates: readonly string[]): string | undefined {
  const allowed = Math.min(2, Math.floor((name.length + 1) / 4));
  return [...new Set(candidates)]
    .filter((one) => one !== name && Math.abs(one.length - name.length) <= allowed)
    .map((one) => ({ one, distance: editDistance(name.toLowerCase(), one.toLowerCase()) }))
    .filter(({ distance }) => distance <= allowed)
    .sort((a, b) => a.distance - b.distance)[0]?.one;
}

export function didYouMean(name: string, candidates: readonly string[]): string {
  const near = nearMiss(name, candidates);
  return near === undefined ? '' : ` (did you mean "${near}"?)`;
}

/** Levenshtein distance. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++)
      next.push(Math.min((row[j] ?? 0) + (a[i] === b[j] ? 0 : 1), (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    row = next;
  }
  return row.at(-1) ?? 0;
}
