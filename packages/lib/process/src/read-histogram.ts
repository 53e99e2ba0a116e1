import type { Metric, Registry } from 'prom-client';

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

/**
 * Registers a histogram whose series are read at scrape time. Unlike prom-client's histograms, it
 * does not sort and join labels on every observation.
 */
export function readHistogram(
  { name, help, buckets, registry }: ReadHistogramOptions,
  read: () => Iterable<readonly [labels: Labels, buckets: Buckets]>,
): void {
  const get = async () => ({ name, help, type: 'histogram', aggregator: 'sum', values: [...valuesOf(name, buckets, read())] });
  // The cast is safe, because prom-client's registry uses only these fields.
  registry.registerMetric({ name, get } as unknown as Metric);
}

/** Uses `sharedLabels`, so that prom-client formats a series' labels only once. */
function* valuesOf(name: string, bounds: readonly number[], series: Iterable<readonly [labels: Labels, buckets: Buckets]>) {
  for (const [labels, { counts, sum, count }] of series) {
    let below = 0;
    for (const [i, bound] of bounds.entries()) {
      below += counts[i] ?? 0;
      yield { metricName: `${name}_bucket`, labels: { le: bound }, sharedLabels: labels, value: below };
    }
    yield { metricName: `${name}_bucket`, labels: { le: '+Inf' }, sharedLabels: labels, value: count };
    yield { metricName: `${name}_sum`, sharedLabels: labels, value: sum };
    yield { metricName: `${name}_count`, sharedLabels: labels, value: count };
  }
}
