import { kinds } from '@flotilla/api';
import { type Load, type LoadFigures, successfulLoad } from '../harness/h2load.js';
import { benchNamespace, benchPod, createBenchNamespace } from './bench-pod.js';
import type { LoadTarget } from './load-target.js';

/** Requests for pods, sent as client-go sends them: concurrently on one HTTP/2 connection. */
export class PodLoad {
  readonly #server: LoadTarget;
  readonly #collection: string;
  #patches = 0;

  /** The benchmark's Namespace must already exist; `prepare` creates it. */
  constructor(server: LoadTarget) {
    this.#server = server;
    this.#collection = `${server.url}/api/v1/namespaces/${benchNamespace}/pods`;
  }

  static async prepare(server: LoadTarget): Promise<PodLoad> {
    await createBenchNamespace(server.client());
    return new PodLoad(server);
  }

  create(requests: number): Promise<LoadFigures> {
    const request = { method: 'POST', body: JSON.stringify(benchPod) };
    return this.#run({ ...request, urls: [this.#collection], until: { requests } }, 'application/json');
  }

  /** The generated names of all pods. */
  async names(): Promise<readonly string[]> {
    const { items } = await this.#server.client().resource(kinds.pods).list({ namespace: benchNamespace });
    return items.map(({ metadata }) => metadata.name);
  }

  /** Changes an annotation of each pod. */
  patch(names: readonly string[]): Promise<LoadFigures> {
    const body = JSON.stringify({ metadata: { annotations: { 'example.com/change': String(this.#patches++) } } });
    return this.#run({ ...this.#each(names), method: 'PATCH', body }, 'application/merge-patch+json');
  }

  delete(names: readonly string[]): Promise<LoadFigures> {
    return this.#run({ ...this.#each(names), method: 'DELETE' });
  }

  get(names: readonly string[], seconds: number): Promise<LoadFigures> {
    return this.#run({ ...this.#each(names), until: { seconds } });
  }

  list(seconds: number): Promise<LoadFigures> {
    return this.#run({ urls: [this.#collection], streams: 4, until: { seconds } });
  }

  #each(names: readonly string[]): Pick<Load, 'urls' | 'until'> {
    return { urls: names.map((name) => `${this.#collection}/${name}`), until: { requests: names.length } };
  }

  #run(load: Omit<Load, 'connections' | 'pids'>, contentType?: string): Promise<LoadFigures> {
    const { token, pids } = this.#server;
    const headers = { authorization: `Bearer ${token}`, ...(contentType && { 'content-type': contentType }) };
    return successfulLoad({ connections: 1, streams: 64, headers, pids, ...load });
  }
}
