import { type ConfigMap, kinds } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { eventually } from '@flotilla/testing';

/** A write that the API answered with success. */
export interface Acknowledged {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  /** The `performance.now()` time at which the response arrived. */
  readonly atMs: number;
}

/** Creates ConfigMaps sequentially and records each acknowledged write. */
export class AcknowledgedWriter {
  readonly acknowledged: Acknowledged[] = [];
  /** Error messages of the writes that failed or whose outcome is unknown. */
  readonly failures: string[] = [];
  readonly namespace: string;
  readonly #client: ApiClient;
  #pauseMs: number;
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;

  constructor(client: ApiClient, namespace: string, pauseMs = 0) {
    this.#pauseMs = pauseMs;
    this.#client = client;
    this.namespace = namespace;
  }

  start(): this {
    this.#running = this.#run();
    return this;
  }

  /** Writes without pauses while `fault` runs, so that it hits a write in flight. */
  async atFullSpeed(fault: () => Promise<unknown>): Promise<void> {
    const pauseMs = this.#pauseMs;
    this.#pauseMs = 0;
    try {
      const sinceMs = performance.now();
      await eventually('writes flow', () => this.countSince(sinceMs) > 20);
      await fault();
    } finally {
      this.#pauseMs = pauseMs;
    }
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  /** The longest time without an acknowledgement around and after `sinceMs`, in milliseconds. */
  longestGapMs(sinceMs: number): number {
    const times = this.acknowledged.map(({ atMs }) => atMs);
    let longest = 0;
    for (const [i, at] of times.entries()) {
      const next = times[i + 1];
      if (next !== undefined && next >= sinceMs) longest = Math.max(longest, next - at);
    }
    return longest;
  }

  /** How many acknowledgements came after `sinceMs`. */
  countSince(sinceMs: number): number {
    return this.acknowledged.filter(({ atMs }) => atMs > sinceMs).length;
  }

  /** @returns the acknowledged writes that are missing or differ in the cluster; must be empty */
  async lost(): Promise<string[]> {
    const { items } = await this.#client.resource<ConfigMap>(kinds.configMaps).list({ namespace: this.namespace });
    const present = new Map(items.map(({ metadata }) => [metadata.name, metadata]));
    return this.acknowledged.flatMap(({ name, uid, resourceVersion }) => {
      const found = present.get(name);
      return found?.uid === uid && found.resourceVersion === resourceVersion ? [] : [name];
    });
  }

  async #run(): Promise<void> {
    const resource = this.#client.resource<ConfigMap>(kinds.configMaps);
    const { signal } = this.#stop;
    for (let i = 0; !signal.aborted; i++) {
      if (this.#pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, this.#pauseMs));
      const name = `w-${i}`;
      try {
        const object: ConfigMap = {
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { name, namespace: this.namespace },
          data: { i: String(i) },
        };
        const { metadata } = await resource.create(object, { signal });
        this.acknowledged.push({ name, uid: metadata.uid, resourceVersion: metadata.resourceVersion, atMs: performance.now() });
      } catch (error) {
        if (signal.aborted) return;
        this.failures.push(errorMessage(error));
        // Pause, so that a refused connection causes no busy loop. The failed write may have been applied, so
        // the next one uses a new name.
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
    }
  }
}
