// A Job writes sets of completion indexes as comma-separated fragments, such as `1,3-5,7`.

/** The indexes from `start` to `end`, inclusive. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/** `N` or `N-M`. Its span means something only if it has no flaw. */
interface Fragment extends Span {
  readonly text: string;
  readonly bounds: readonly string[];
}

/** What can be wrong with a fragment by itself, in the order in which it is reported. */
const flaws: readonly ((fragment: Fragment, completions: number) => string | undefined)[] = [
  ({ text, bounds }) => (bounds.length > 2 ? tooManyParts(text) : undefined),
  ({ bounds }, completions) => bounds.map((bound) => indexProblem(bound, completions)).find((problem) => problem !== undefined),
  ({ bounds, start, end }) => (bounds.length === 2 ? orderProblem(start, end) : undefined),
];

function tooManyParts(text: string): string {
  return `the fragment ${JSON.stringify(text)} violates the requirement that an index interval can have at most two parts separated by '-'`;
}

/** Kubernetes also accepts a `+` sign, which no controller writes. */
function indexProblem(index: string, completions: number): string | undefined {
  if (!/^\d+$/.test(index)) return `cannot convert string to integer for index: ${JSON.stringify(index)}`;
  return Number(index) < completions ? undefined : `too large index: ${JSON.stringify(index)}`;
}

function orderProblem(earlier: number, later: number): string | undefined {
  return earlier < later ? undefined : `non-increasing order, previous: ${earlier}, current: ${later}`;
}

function* fragmentsOf(list: string, completions: number): Generator<Span & { readonly flaw: string | undefined }> {
  for (const text of list === '' ? [] : list.split(',')) {
    const bounds = text.split('-');
    const fragment = { text, bounds, start: Number(bounds[0]), end: Number(bounds.at(-1)) };
    const flaw = flaws.reduce<string | undefined>((found, check) => found ?? check(fragment, completions), undefined);
    yield { start: fragment.start, end: fragment.end, flaw };
  }
}

/** The indexes that a text lists, without its malformed fragments. The text is read only as far as needed, because it may be huge. */
export class IndexSet {
  readonly #list: string;
  readonly #completions: number;
  #wellFormed: Span[] | undefined;

  constructor(list: string, completions: number) {
    this.#list = list;
    this.#completions = completions;
  }

  /** The first problem of the text. */
  get problem(): string | undefined {
    let previousEnd = -1;
    for (const { start, end, flaw } of fragmentsOf(this.#list, this.#completions)) {
      const problem = flaw ?? orderProblem(previousEnd, start);
      if (problem !== undefined) return problem;
      previousEnd = end;
    }
    return undefined;
  }

  get #spans(): readonly Span[] {
    if (this.#wellFormed === undefined) {
      this.#wellFormed = [];
      for (const fragment of fragmentsOf(this.#list, this.#completions)) {
        if (fragment.flaw === undefined) this.#wellFormed.push(fragment);
      }
    }
    return this.#wellFormed;
  }

  get size(): number {
    return this.#spans.reduce((sum, { start, end }) => sum + end - start + 1, 0);
  }

  /** Returns the lowest index that both sets have. It takes linear time, because their spans ascend. */
  lowestSharedWith(other: IndexSet): number | undefined {
    let passed = 0;
    for (const { start, end } of this.#spans) {
      while ((other.#spans[passed]?.end ?? start) < start) passed++;
      const next = other.#spans[passed];
      if (next !== undefined && next.start <= end) return Math.max(start, next.start);
    }
    return undefined;
  }
}
