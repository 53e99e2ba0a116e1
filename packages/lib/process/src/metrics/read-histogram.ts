import type { Registry } from 'prom-client';

/** The observations of one histogram series. */
export class Buckets {
  /** Non-cumulative counts per bound. Values above the last bound appear only in `count`. */
  readonly counts: number[];
  sum = 0;
  count = 0;
  readonly #bounds: readonly number[];

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.counts = bounds.map(() => 0);
  }

  observe(value: number): void {
    this.sum += value;
    this.count++;
    const at = this.#bounds.findIndex((bound) => value <= bound);
    if (at >= 0) this.counts[at] = (this.counts[at] ?? 0) + 1;
  }
}

export type Labels = Readonly<Record<string, string>>;

export interface ReadHistogramOptions {
  readonly name: string;
  readonly help: string;
  readonly buckets: readonly number[];
  readonly registry: Registry;
}

type Series = Iterable<readonly [labels: Labels, buckets: Buckets]>;

/** prom-client has no public way to add a type of metric, so these are kept beside its registries. */
const histograms = new WeakMap<Registry, Map<string, () => string>>();

/**
 * Registers a histogram whose series are read at scrape time, by `metricsText`. Unlike prom-client's histograms, it
 * does not sort and join labels on every observation.
 */
export function readHistogram(options: ReadHistogramOptions, read: () => Series): void {
  const { registry, name } = options;
  histograms.set(
    registry,
    (histograms.get(registry) ?? new Map()).set(name, () => render(options, read())),
  );
}

/** @returns for each histogram of the registry, a function that renders it in the Prometheus text format */
export function histogramsOf(registry: Registry): Iterable<() => string> {
  return histograms.get(registry)?.values() ?? [];
}

const escaped = (text: string): string => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

function render({ name, help, buckets }: ReadHistogramOptions, series: Series): string {
  const lines = [`# HELP ${name} ${escaped(help)}`, `# TYPE ${name} histogram`];
  for (const [labels, { counts, sum, count }] of series) {
    const pairs = Object.entries(labels).map(([key, value]) => `${key}="${escaped(value).replaceAll('"', '\\"')}"`);
    const own = pairs.length === 0 ? '' : `{${pairs.join()}}`;
    const afterBound = pairs.length === 0 ? '}' : `,${own.slice(1)}`;
    let below = 0;
    for (const [i, bound] of buckets.entries()) {
      below += counts[i] ?? 0;
      lines.push(`${name}_bucket{le="${bound}"${afterBound} ${below}`);
    }
    lines.push(`${name}_bucket{le="+Inf"${afterBound} ${count}`, `${name}_sum${own} ${sum}`, `${name}_count${own} ${count}`);
  }
  return lines.join('\n');
}
