import { shellWords } from '@flotilla/base';
import { listedMax } from './limits.ts';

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

/** A flag of a suggested command. Only `flag` creates one, so text from an object never becomes one. */
export interface Flag {
  readonly words: readonly string[];
}

/** Creates a flag for a suggested command: `--name`, `--name=value` or `-n value`. */
export function flag(name: `-${string}`, value?: string): Flag {
  if (value === undefined) return { words: [name] };
  return { words: name.startsWith('--') ? [`${name}=${value}`] : [name, value] };
}

/** Operands and flags. A flag that is written as a string does not compile. */
export type Arguments<T extends readonly (string | Flag)[]> = T & {
  readonly [K in keyof T]: T[K] extends `-${string}` ? never : T[K];
};

/**
 * A kubectl command, quoted for the shell.
 * @returns undefined if an operand would be read as a flag, or an argument has control characters
 */
export function kubectl<const T extends readonly (string | Flag)[]>(
  namespace: string | undefined,
  ...args: Arguments<T>
): string | undefined {
  return commandLine(['kubectl'], namespace, args);
}

/** Like `kubectl`, but for `flotilla logs`, which takes the same arguments and which every user has. */
export function logsCommand<const T extends readonly (string | Flag)[]>(
  namespace: string | undefined,
  ...args: Arguments<T>
): string | undefined {
  return commandLine(['flotilla', 'logs'], namespace, args);
}

interface Named {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** Builds a kubectl command that targets the object, such as `kubectl -n shop set image deployment/web …`. */
export function kubectlOn<const T extends readonly (string | Flag)[]>(
  { kind = '', metadata }: Named,
  command: string,
  ...args: Arguments<T>
): string | undefined {
  return commandLine(['kubectl'], metadata.namespace, [...command.split(' '), `${kind.toLowerCase()}/${metadata.name}`, ...args]);
}

export function patchCommand(object: Named, patch: object): string | undefined {
  return kubectlOn(object, 'patch', flag('--type', Array.isArray(patch) ? 'json' : 'merge'), flag('-p', JSON.stringify(patch)));
}

function commandLine(
  program: readonly string[],
  namespace: string | undefined,
  args: readonly (string | Flag)[],
): string | undefined {
  if ([namespace, ...args].some((arg) => typeof arg === 'string' && arg.startsWith('-'))) return undefined;
  const scope = namespace === undefined ? [] : ['-n', namespace];
  const words = [...program, ...scope, ...args.flatMap((arg) => (typeof arg === 'string' ? [arg] : arg.words))];
  // Suggest no command that contains control characters. Quoting does not help, because the terminal
  // interprets them before the shell does.
  return words.some((word) => /[\p{Cc}\p{Cf}]/u.test(word)) ? undefined : shellWords(...words);
}

/** The candidate that `name` is probably a typo of. */
export function closestName(name: string, candidates: readonly string[]): string | undefined {
  const allowed = Math.min(2, Math.floor((name.length + 1) / 4));
  return [...new Set(candidates)]
    .filter((candidate) => candidate !== name && Math.abs(candidate.length - name.length) <= allowed)
    .map((candidate) => ({ candidate, distance: editDistance(name.toLowerCase(), candidate.toLowerCase()) }))
    .filter(({ distance }) => distance <= allowed)
    .sort((a, b) => a.distance - b.distance)[0]?.candidate;
}

export function didYouMean(name: string, candidates: readonly string[]): string {
  const near = closestName(name, candidates);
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

/** The start of a report's summary. */
export function tally(findings: readonly unknown[]): string {
  return `${findings.length === 0 ? 'No problems' : count(findings.length, 'problem')} found`;
}
