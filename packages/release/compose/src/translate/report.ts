/** The keys that lead to a value of the files, such as `['services', 'db', 'volumes']`. */
export type KeyPath = readonly string[];

export interface Problem {
  readonly path: KeyPath;
  /** Picks one item of the list at the path: the text that its line contains. */
  readonly item?: string | undefined;
  readonly text: string;
  /** `consent`: a flag settles it. `image`: it may vanish once the service's image is known. */
  readonly kind: 'refusal' | 'consent' | 'image';
}

/** Collects what a translation has to tell its user. */
export class Report {
  readonly #problems = new Map<string, Problem>();
  /** What the user's machine has, and the release does not bring to the containers. */
  readonly unsent = new Set<string>();
  readonly #notes = new Set<string>();
  /** The services with each ignored key, by its reason. */
  readonly #ignored = new Map<string, Map<string, Set<string>>>();

  get problems(): readonly Problem[] {
    return [...this.#problems.values()];
  }

  get notes(): readonly string[] {
    const ignored = [...this.#ignored].map(([reason, keys]) => {
      const subjects = [...keys].map(([key, owners]) => `${key} of ${[...owners].join(', ')}`);
      return `Ignored: ${subjects.join('; ')}, because ${reason}`;
    });
    return [...this.#notes, ...ignored];
  }

  refuse(path: KeyPath, text: string, item?: string): undefined {
    this.add({ kind: 'refusal', path, text, item });
  }

  /** Services that share a mount share its problem, which is reported once. */
  add(problem: Problem): undefined {
    const key = problem.kind === 'consent' ? problem.text : `${problem.path.join('.')} ${problem.text}`;
    this.#problems.getOrInsert(key, problem);
  }

  note(line: string): void {
    this.#notes.add(line);
  }

  ignore(owner: string, key: string, reason: string): undefined {
    this.#ignored.getOrInsert(reason, new Map()).getOrInsert(key, new Set()).add(owner);
  }
}

/** A list for a line of the plan. */
export function abridged(items: readonly string[], shownMax = 20): string {
  return items.length > shownMax
    ? `${items.slice(0, shownMax).join(', ')} and ${items.length - shownMax} more`
    : items.join(', ');
}
