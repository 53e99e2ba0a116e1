import { Counter, exponentialBuckets, Gauge, Histogram, Registry } from 'prom-client';

type Labels<L extends string> = Record<L, string>;

/** Declares the metrics of controllers, which have the names and labels of kube-controller-manager's. */
export class ControllerMetrics {
  readonly registry: Registry;

  constructor(registry = new Registry()) {
    this.registry = registry;
  }

  counter<L extends string>(name: string, help: string, labelNames: readonly L[] = []): Counter<L> {
    return new Counter({ name, help, labelNames, registers: this.#registersFor(name) });
  }

  /** A histogram with `count` buckets, whose bounds start at `first` and double. */
  histogram<L extends string>(
    name: string,
    help: string,
    { first, count }: { readonly first: number; readonly count: number },
    labelNames: readonly L[] = [],
  ): Histogram<L> {
    return new Histogram({
      name,
      help,
      labelNames,
      buckets: exponentialBuckets(first, 2, count),
      registers: this.#registersFor(name),
    });
  }

  /** A gauge that is computed at each scrape. Values with the same labels are summed, and the default value is 1. */
  gauge<L extends string>(
    name: string,
    help: string,
    labelNames: readonly L[],
    read: () => readonly (readonly [Labels<L>, number?])[],
  ): void {
    new Gauge<string>({
      name,
      help,
      labelNames,
      registers: this.#registersFor(name),
      collect() {
        this.reset();
        for (const [labels, value = 1] of read()) this.inc(labels, value);
      },
    });
  }

  /** Controllers declare their metrics again each time that this process becomes the leader. */
  #registersFor(name: string): Registry[] {
    this.registry.removeSingleMetric(name);
    return [this.registry];
  }
}

/** Increments the counter if the work fails, and rethrows its error. */
export function countFailure<T>(counter: { inc(): void }, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    counter.inc();
    throw error;
  });
}
