import { StoreCluster } from '@flotilla/e2e/harness/store-cluster.js';
import type { Report } from '../measuring/report.js';
import { median } from '../measuring/statistics.js';
import { mebibyte } from '../measuring/units.js';
import type { BenchOptions } from './options.js';
import { largeQuotaFlags, runGenerator, targetOf } from './running.js';
import type { FanOutResult, FanOutSpec } from './specs.js';

const connections = 10;
/**
 * Warm-up events per measured event. Without them, tail latency would reflect code that is not yet
 * JIT-compiled.
 */
const warmUpShare = 0.1;
/** Events in flight: one measures latency, many measure throughput. */
const windows = [1, 16];

/**
 * Measures the delivery of puts to all watchers of one prefix, with 100 watchers per connection.
 */
export async function benchFanOut(options: BenchOptions, report: Report): Promise<void> {
  const { programs, tls } = options;
  for (const window of windows) {
    const clusters: StoreCluster[] = [];
    try {
      for (const program of programs) clusters.push(await StoreCluster.start({ program, tls, flags: largeQuotaFlags }));
      const specs = (await Promise.all(clusters.map((cluster) => specsOf(cluster, window, options)))).flat();
      const results = specs.map((): FanOutResult[] => []);
      for (let round = 0; round < options.rounds; round++) {
        for (const [i, { spec }] of specs.entries()) results[i]!.push(await runGenerator<FanOutResult>(spec));
      }
      for (const [i, { subject }] of specs.entries()) {
        const measure = `${options.watchers} watchers, ${window} at once`;
        report.add({ measure, subject, figures: figures(results[i]!) });
      }
    } finally {
      for (const cluster of clusters) await cluster.wipe();
    }
  }
}

async function specsOf(cluster: StoreCluster, window: number, { watchers, faces }: BenchOptions) {
  const served = faces.filter((face) => face === 'grpc' || (face === 'native' && cluster.program !== 'etcd'));
  return Promise.all(
    served.map(async (face) => {
      const target = await targetOf(cluster, face, connections);
      const spec: FanOutSpec = {
        kind: 'fan-out',
        ...target,
        watchers,
        warmUpEvents: watchers * warmUpShare,
        events: watchers,
        window,
      };
      return { subject: `${cluster.program} ${face}`, spec };
    }),
  );
}

/** The median of each metric across the benchmark's repetitions. An event counts once for each watcher that receives it. */
function figures(results: readonly FanOutResult[]): Readonly<Record<string, number>> {
  const over = (figure: (result: FanOutResult) => number) => median(results.map(figure));
  return {
    'events/s': Math.round(over(({ perSecond }) => perSecond)),
    'p50 ms': over(({ p50Ms }) => p50Ms),
    'p99 ms': over(({ p99Ms }) => p99Ms),
    'p99.9 ms': over(({ p999Ms }) => p999Ms),
    'member µs/event': over(({ serverCpuUs }) => serverCpuUs),
    'client µs/event': over(({ generatorCpuUs }) => generatorCpuUs),
    'member MiB': Math.round(over(({ rssBytes }) => rssBytes) / mebibyte),
  };
}
