import {
  type APIService,
  apiVersionOf,
  type CustomResourceDefinition,
  type KubernetesObject,
  resourceTypes,
} from '@flotilla/api';
import { AssertionError, backoffMs, sleepUnlessAborted } from '@flotilla/base';
import { type ApiClient, type Discovery, discoverAggregated, type InformerFactory, type ServedResource } from '@flotilla/client';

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
 * When an API group is read after a change of its CRD or APIService, which some API servers see later.
 */
const afterChangeMs = [0, 500, 2_500, 12_500];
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
  /** When to read each recently changed API group again (`clock.monotonicMs`), earliest first. */
  readonly #dueMs = new Map<string, number[]>();
  /** The sequence numbers of the last refresh that was started, the last full one that was applied, and later ones of single groups. */
  #lastStarted = 0;
  #appliedToAll = 0;
  readonly #appliedToGroup = new Map<string, number>();

  constructor(client: ApiClient, informers: InformerFactory) {
    this.#client = client;
    const changed = ({ spec }: CustomResourceDefinition | APIService) => {
      const nowMs = client.clock.monotonicMs();
      this.#dueMs.set(
        spec?.group ?? '',
        afterChangeMs.map((ms) => nowMs + ms),
      );
      this.#wake();
    };
    const ifOther = (before: KubernetesObject, after: CustomResourceDefinition | APIService) => {
      if (before.metadata.generation !== after.metadata.generation || conditionsText(before) !== conditionsText(after))
        changed(after);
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
   * @param groups the API groups to read; all by default
   * @throws the errors of `discoverAggregated`
   */
  async refresh(signal: AbortSignal, groups?: ReadonlySet<string>): Promise<Discovery> {
    const number = ++this.#lastStarted;
    const discovery = await discoverAggregated(this.#client, signal, groups);
    // If refreshes overlap, the one that started later wins.
    if (signal.aborted || number < this.#appliedToAll) return discovery;
    const covers = (group: string) => (groups?.has(group) ?? true) && number > (this.#appliedToGroup.get(group) ?? 0);
    this.#compare(discovery, covers);
    if (groups === undefined) {
      this.#appliedToAll = number;
      for (const [group, applied] of this.#appliedToGroup) if (applied < number) this.#appliedToGroup.delete(group);
    } else for (const group of groups) if (covers(group)) this.#appliedToGroup.set(group, number);
    return discovery;
  }

  /** Refreshes changed API groups promptly, and all of them periodically, until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, log } = this.#client;
    let failures = 0;
    let allDueMs = clock.monotonicMs();
    while (!signal.aborted) {
      const dueMs = Math.min(allDueMs, ...Array.from(this.#dueMs.values(), ([first = 0]) => first));
      await this.#sleep(failures > 0 ? backoffMs(failures, retry, random) : Math.max(0, dueMs - clock.monotonicMs()), signal);
      if (signal.aborted) break;
      const groups = this.#takeDue(clock.monotonicMs());
      const readsAll = failures > 0 || clock.monotonicMs() >= allDueMs;
      if (!readsAll && groups.size === 0) continue;
      try {
        await this.refresh(signal, readsAll ? undefined : groups);
        if (readsAll) allDueMs = clock.monotonicMs() + recheckMs;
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

  #takeDue(nowMs: number): ReadonlySet<string> {
    const groups = new Set<string>();
    for (const [group, times] of this.#dueMs) {
      const later = times.filter((ms) => ms > nowMs);
      if (later.length < times.length) groups.add(group);
      if (later.length === 0) this.#dueMs.delete(group);
      else this.#dueMs.set(group, later);
    }
    return groups;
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

  #compare({ resources, failed }: Discovery, covers: (group: string) => boolean): void {
    const now = new Map(resources.filter(({ group }) => covers(group)).map((resource) => [identity(resource), resource]));
    for (const [key, { resource, gone }] of this.#served) {
      // If discovery failed for its group version, assume that the resource is still served.
      if (!covers(resource.group) || now.has(key) || failed.has(apiVersionOf(resource))) continue;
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

function conditionsText(object: KubernetesObject): string {
  const { status } = object as {
    readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
  }; // the cast is safe, because CRDs and APIServices both have `status.conditions`
  return (status?.conditions ?? []).map(({ type, status: value }) => `${type}=${value}`).join();
}
