/** The specs of a Ginkgo suite. */
export interface SpecList {
  /** The suite's description, which Ginkgo puts before a spec's name when it matches `--focus`. */
  readonly description: string;
  /** Full names, with their tags such as `[sig-apps]` and `[Serial]`. */
  readonly specs: readonly string[];
}

export interface SpecResult {
  readonly name: string;
  /** Ginkgo's state: `passed`, `skipped`, `failed`, `timedout`, `panicked`, `interrupted`, … */
  readonly state: string;
  readonly seconds: number;
  /** Why the spec failed or was skipped. */
  readonly message: string;
  /** Everything that the spec logged. */
  readonly output: string;
}

interface ReportedSpec {
  readonly ContainerHierarchyTexts: readonly string[] | null;
  readonly LeafNodeType: string;
  readonly LeafNodeText: string;
  readonly State: string;
  /** In nanoseconds. */
  readonly RunTime: number;
  readonly Failure?: { readonly Message: string; readonly ForwardedPanic?: string };
  readonly CapturedGinkgoWriterOutput?: string;
}

export interface Report {
  readonly description: string;
  /** The results of the specs, except those that were not selected or not started. */
  readonly results: readonly SpecResult[];
  /** Failures outside any spec, such as in the suite's setup. */
  readonly errors: readonly string[];
}

/** Parses the file that Ginkgo's `--json-report` writes. */
export function parseReport(json: string): Report {
  const [suite] = JSON.parse(json) as { SuiteDescription: string; SpecReports: readonly ReportedSpec[] | null }[];
  const results: SpecResult[] = [];
  const errors: string[] = [];
  for (const spec of suite?.SpecReports ?? []) {
    const message = [spec.Failure?.Message, spec.Failure?.ForwardedPanic].filter(Boolean).join(': ');
    if (spec.LeafNodeType !== 'It') {
      if (spec.State !== 'passed') errors.push(`${spec.LeafNodeType} ${spec.State}: ${message}`);
    } else if (spec.State !== 'pending' && (spec.State !== 'skipped' || message !== '')) {
      const name = [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText].filter(Boolean).join(' ');
      results.push({
        name,
        state: spec.State,
        seconds: spec.RunTime / 1e9,
        message,
        output: spec.CapturedGinkgoWriterOutput ?? '',
      });
    }
  }
  return { description: suite?.SuiteDescription ?? '', results, errors };
}

/** The maximum size of one `--focus` flag, below Linux's limit of 128 KiB per argument. */
const argumentBytesMax = 100_000;

/** Returns the `--focus` flags that select exactly these specs. */
export function focusFlags({ description, specs }: SpecList): string[] {
  const quote = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const groups: string[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const pattern of specs.map(quote)) {
    bytes += Buffer.byteLength(pattern) + 1;
    if (bytes > argumentBytesMax) {
      groups.push([]);
      bytes = Buffer.byteLength(pattern);
    }
    groups.at(-1)?.push(pattern);
  }
  return groups.map((patterns) => `--focus=^${quote(description)} (?:${patterns.join('|')})$`);
}
