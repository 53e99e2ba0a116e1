import { createSecureContext } from 'node:tls';
import type { Node, Pod } from '@flotilla/api';
import { internalAddresses } from '@flotilla/api';
import type { Cancel, Clock, Logger } from '@flotilla/base';
import { ConnectionPool, dial } from '@flotilla/http/dial';
import type { ReloadingTls, TlsMaterial } from '@flotilla/process';
import { History, type Point } from './history.ts';
import { parseMetrics } from './parse-metrics.ts';
import { cpuBetween, type NodeReadings, readingsOf, type Usage, type UsageSample, usageBetween } from './usage.ts';

const timeoutMs = 10_000;
/** Longer than the usual interval, so that a scrape needs no handshake. */
const idleMs = 90_000;
const answerBytesMax = 64 * 1024 * 1024;

export interface ScraperOptions {
  readonly tls: ReloadingTls;
  readonly intervalMs: number;
  readonly clock: Clock;
  readonly log: Logger;
  nodes(): Iterable<Node>;
  pods(): Iterable<Pod>;
}

interface Scraped {
  readonly before: NodeReadings | undefined;
  readonly now: NodeReadings;
}

function poolFor(material: TlsMaterial): ConnectionPool {
  const tls = { secureContext: createSecureContext(material) };
  return new ConnectionPool({ dial: (url) => dial(url, { tls, timeoutMs }), timeoutMs, idleMs });
}

/** Scrapes every node's kubelet periodically, and keeps the last two results of each. */
export class Scraper {
  readonly #options: ScraperOptions;
  #pool: ConnectionPool;
  readonly #nodes = new Map<string, Scraped>();
  readonly #history = new History();
  #cancel: Cancel = () => {};

  constructor(options: ScraperOptions) {
    this.#options = options;
    this.#pool = poolFor(options.tls.current());
    options.tls.onChange((next) => {
      const before = this.#pool;
      this.#pool = poolFor(next);
      before.close(); // The old pool closes once its in-flight requests have finished.
    });
  }

  start(): void {
    const { clock, intervalMs } = this.#options;
    const again = () => {
      void this.#scrapeAll();
      this.#cancel = clock.after(intervalMs, again);
    };
    again();
  }

  /** Whether any node has been scraped twice, which a CPU rate requires. */
  get ready(): boolean {
    return [...this.#nodes.values()].some(({ before }) => before !== undefined);
  }

  node(name: string): Usage | undefined {
    const scraped = this.#nodes.get(name);
    return usageBetween(scraped?.before?.node, scraped?.now.node);
  }

  /** A container's current usage; undefined until its node has been scraped twice since the container started. */
  container(node: string, key: string): Usage | undefined {
    const scraped = this.#nodes.get(node);
    return usageBetween(scraped?.before?.containers.get(key), scraped?.now.containers.get(key));
  }

  /** The usage history of a node or container. `key` is a node name, or `namespace/pod/container`. */
  history(key: string): readonly Point[] {
    return this.#history.points(key, this.#options.clock.wallMs());
  }

  async close(): Promise<void> {
    this.#cancel();
    this.#options.tls.close();
    this.#pool.destroy();
  }

  async #scrapeAll(): Promise<void> {
    const nodes = [...this.#options.nodes()];
    const names = new Set(nodes.map(({ metadata }) => metadata.name));
    for (const name of this.#nodes.keys()) if (!names.has(name)) this.#nodes.delete(name);
    const pods = new Set(Array.from(this.#options.pods(), ({ metadata }) => `${metadata.namespace}/${metadata.name}`));
    this.#history.keep((key) => names.has(key) || pods.has(key.slice(0, Math.max(0, key.lastIndexOf('/')))));
    await Promise.all(nodes.map((node) => this.#scrape(node)));
  }

  async #scrape({ metadata: { name = '' }, status }: Node): Promise<void> {
    const [address] = internalAddresses({ status });
    const port = status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 10_250;
    if (address === undefined) return;
    try {
      const { statusCode, body } = await this.#pool.request({
        origin: `https://${address}:${port}`,
        path: '/metrics/resource',
        method: 'GET',
      });
      const text = await readAtMost(body);
      if (statusCode !== 200) throw new Error(`the kubelet responded with ${statusCode}: ${text.slice(0, 200)}`);
      const now = readingsOf(parseMetrics(text), this.#options.clock.wallMs());
      const before = this.#nodes.get(name)?.now;
      this.#nodes.set(name, { before, now });
      this.#remember(name, before?.node, now.node);
      for (const [key, reading] of now.containers) this.#remember(key, before?.containers.get(key), reading);
    } catch (error) {
      this.#nodes.delete(name); // Drop the node's last results, so that they are not served as current usage.
      this.#options.log.warn({ err: error, node: name }, 'failed to scrape node');
    }
  }

  /** Adds a history point at this machine's time, because the node's clock may differ. */
  #remember(key: string, before: UsageSample | undefined, now: UsageSample | undefined): void {
    const cpu = cpuBetween(before, now);
    if (now !== undefined && cpu !== undefined) this.#history.add(key, this.#options.clock.wallMs(), cpu, now.memoryBytes);
  }
}

async function readAtMost(body: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > answerBytesMax) throw new Error(`the response is larger than ${answerBytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
