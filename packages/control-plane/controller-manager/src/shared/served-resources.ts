import { type KubernetesObject, resourceTypes } from '@flotilla/api';
import { AssertionError, backoffMs, sleepUnlessAborted } from '@flotilla/base';
import { type ApiClient, type Discovery, discover, type InformerFactory, type ServedResource } from '@flotilla/client';

/**
 * Called when a resource starts being served. `gone` aborts when it is no longer served, or the
 * controllers stop.
 */
export type ServedListener = (resource: ServedResource, gone: AbortSignal) => void;

interface Served {
  readonly resource: ServedResource;
  readonly gone: AbortController;
}

/**
 * The discovery resync period, as in Kubernetes' garbage collector. It catches changes that cause
 * no watch event, such as a restarted extension API server.
 */
const recheckMs = 30_000;
/**
 * The delays between refreshes after a CRD or APIService change, which some API servers see later.
 */
const afterChangeMs = [0, 500, 2_000, 10_000];
const retry = { baseMs: 200, maxMs: 5_000 };

/**
 * Tracks the resources in discovery, including custom and aggregated ones, for controllers that act
 * on every resource. The set changes while they run.
 */
export class ServedResources {
  readonly #client: ApiClient;
  readonly #served = new Map<string, Served>();
  readonly #listeners: ServedListener[] = [];
  #wake: () => void = () => undefined;
  /** The number of `afterChangeMs` delays that have elapsed since the last change. */
  #refreshesSinceChange = 0;
  /** The sequence numbers of the last refresh that was started and the last that was applied. */
  #lastStarted = 0;
  #compared = 0;

  constructor(client: ApiClient, informers: InformerFactory) {
    this.#client = client;
    const changed = () => {
      this.#refreshesSinceChange = 0;
      this.#wake();
    };
    const ifOther = (before: KubernetesObject, after: KubernetesObject) => {
      if (before.metadata.generation !== after.metadata.generation || conditionsText(before) !== conditionsText(after)) changed();
    };
    const handler = { added: changed, updated: ifOther, deleted: changed };
    informers.informer(resourceTypes.customResourceDefinitions).addHandler(handler);
    informers.informer(resourceTypes.apiServices).addHandler(handler);
  }

  /** Calls the listener for each resource that is served now or later. */
  follow(listener: ServedListener): void {
    this.#listeners.push(listener);
    for (const { resource, gone } of this.#served.values()) listener(resource, gone.signal);
  }

  /** The known resource of this group and kind, in any version. */
  ofKind(group: string, kind: string): ServedResource | undefined {
    for (const { resource } of this.#served.values()) if (resource.group === group && resource.kind === kind) return resource;
    return undefined;
  }

  /**
   * Refreshes discovery now.
   * @throws the errors of `discover`
   */
  async refresh(signal: AbortSignal): Promise<Discovery> {
    const number = ++this.#lastStarted;
    const discovery = await discover(this.#client, signal);
    // If refreshes overlap, the one that started later wins.
    if (!signal.aborted && number > this.#compared) {
      this.#compared = number;
      this.#compare(discovery);
    }
    return discovery;
  }

  /** Refreshes periodically until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { random, log } = this.#client;
    let failures = 0;
    while (!signal.aborted) {
      const delayMs =
        failures > 0 ? backoffMs(failures, retry, random) : (afterChangeMs[this.#refreshesSinceChange++] ?? recheckMs);
      await this.#sleep(delayMs, signal);
      if (signal.aborted) break;
      try {
        await this.refresh(signal);
        failures = 0;
      } catch (error) {
        if (signal.aborted) break;
        if (error instanceof AssertionError) throw error;
        failures++;
        log.debug({ err: error }, 'discovery failed; retrying');
      }
    }
    for (const { gone } of this.#served.values()) gone.abort(signal.reason);
    this.#served.clear();
  }

  /** Sleeps, but returns early when a CRD or APIService changes. */
  async #sleep(delayMs: number, signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    this.#wake = () => woken.abort();
    const stop = () => woken.abort();
    signal.addEventListener('abort', stop, { once: true });
    await sleepUnlessAborted(this.#client.clock, delayMs, woken.signal);
    signal.removeEventListener('abort', stop);
    this.#wake = () => undefined;
  }

  #compare({ resources, failed }: Discovery): void {
    const now = new Map(resources.map((resource) => [identity(resource), resource]));
    for (const [key, { resource, gone }] of this.#served) {
      // If discovery failed for its group version, assume that the resource is still served.
      if (now.has(key) || failed.has(groupVersionOf(resource))) continue;
      this.#served.delete(key);
      gone.abort();
    }
    for (const [key, resource] of now) {
      if (this.#served.has(key)) continue;
      const gone = new AbortController();
      this.#served.set(key, { resource, gone });
      for (const listener of this.#listeners) listener(resource, gone.signal);
    }
  }
}

/**
 * The only verbs whose change restarts a resource's watch. A terminating CRD loses other verbs, and
 * restarting its watch at that point would miss the deletions of its objects.
 */
const watchVerbs = ['get', 'list', 'watch', 'delete'];

/** The key that identifies a resource across discovery refreshes. If it changes, the resource is treated as a new one. */
function identity({ group, version, plural, kind, namespaced, verbs }: ServedResource): string {
  return [group, version, plural, kind, namespaced, ...watchVerbs.filter((verb) => verbs.includes(verb))].join('/');
}

function groupVersionOf({ group, version }: ServedResource): string {
  return group === '' ? version : `${group}/${version}`;
}

function conditionsText(object: KubernetesObject): string {
  const { status } = object as {
    readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
  }; // the cast is safe, because CRDs and APIServices both have `status.conditions`
  return (status?.conditions ?? []).map(({ type, status: value }) => `${type}=${value}`).join();
}
