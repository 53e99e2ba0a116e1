import type { TestContext } from 'node:test';
import { type Definition, definitions, type KubernetesObject, type Persisted } from '@flotilla/api';
import { defined } from '@flotilla/base';
import { byNamespace, byOwnerUid, namespaceIndex, ObjectStore, ownerUidIndex } from '@flotilla/client';
import { FakeCluster } from '@flotilla/client/testing';
import type { ReconcileResult } from '@flotilla/controller-kit';
import type { ControllerContext } from '../controller.js';
import { testContext } from './context.js';
import { createdAt } from './objects.js';

const statusCodes = { Forbidden: 403, NotFound: 404, Conflict: 409 };

/** Shortcuts for a test that stores objects in any state, and checks which requests follow. */
function clusterTools(cluster: FakeCluster) {
  const { storage } = cluster;
  const requests = () => cluster.requests.filter((line) => !line.includes('/events')).map(shorten);
  return {
    store: (object: Persisted) => storage.put(definitionOf(object), object),
    /** The stored object of this one's kind and name. */
    stored: (object: Persisted) => storage.find(definitionOf(object), object.metadata.namespace ?? '', object.metadata.name),
    requests,
    writes: () => requests().filter((line) => !/^(GET|WATCH)/.test(line)),
    /** Rejects the requests that start with this text, such as `PUT pods/web`. */
    reject(start: string, reason: keyof typeof statusCodes = 'Forbidden') {
      cluster.fault = (line) => (shorten(line).startsWith(start) ? { code: statusCodes[reason], reason } : undefined);
    },
  };
}

/**
 * A fake API server with caches that no watch updates, for calling a reconcile function once.
 * `put` writes to both, `store` only to the server, and `see` only to the cache.
 */
export function manualCaches(t: TestContext) {
  const cluster = FakeCluster.onVirtualTime(1, Date.parse(createdAt));
  t.after(() => cluster.stop());
  const client = cluster.client();
  const tools = clusterTools(cluster);

  const caches = new Map<Definition, ObjectStore<KubernetesObject>>();
  const cache = (kind: Definition) => {
    const found = caches.get(kind) ?? Object.assign(cacheOf(), { resource: client.resource(kind), hasSynced: true });
    caches.set(kind, found);
    return found;
  };
  const see = (object: Persisted) => void cache(definitionOf(object)).set(object);
  const put = (...objects: readonly Persisted[]) => {
    for (const object of objects) see(tools.store(object));
  };

  const events: string[] = [];
  const record = (type: string) => (_object: unknown, reason: string) => void events.push(`${type} ${reason}`);
  const recorder = { normal: record('Normal'), warning: record('Warning') };
  const stop = new AbortController();
  return { ...tools, cluster, client, cache, see, put, events, recorder, signal: stop.signal, abort: () => stop.abort() };
}

type ManualCaches = ReturnType<typeof manualCaches>;
type Reconcile = (key: string, signal: AbortSignal) => Promise<ReconcileResult>;

/** A controller's context in which the manual caches replace the informers. */
export function contextOf({ client, cache, recorder }: ManualCaches): ControllerContext {
  const informers = { informer: (type: { readonly kind: string }) => cache(definitionOf(type)) };
  return Object.assign(testContext(client), { informers, recorder: () => recorder });
}

/** Starts a controller without its watches and its queue, and returns its reconcile function. */
export function reconcilerOf(
  caches: ManualCaches,
  start: (context: ControllerContext) => unknown,
): (key: string) => Promise<ReconcileResult> {
  const completed: Reconcile[] = [];
  const builder = { for: () => builder, watches: () => builder, complete: (reconcile: Reconcile) => completed.push(reconcile) };
  start(Object.assign(contextOf(caches), { newController: () => builder }));
  return (key) => defined(completed[0], 'the controller has a reconcile function')(key, caches.signal);
}

export function cacheOf(...objects: readonly Persisted[]): ObjectStore<KubernetesObject> {
  const cache = new ObjectStore<KubernetesObject>();
  cache.addIndex(namespaceIndex, byNamespace);
  cache.addIndex(ownerUidIndex, byOwnerUid);
  for (const object of objects) cache.set(object);
  return cache;
}

function definitionOf({ kind }: { readonly kind: string }): Definition {
  return defined(
    definitions.find((one) => one.kind === kind),
    `${kind} is a built-in kind`,
  );
}

/** Turns `PUT /api/v1/namespaces/default/pods/web?a=b` into `PUT pods/web`. */
function shorten(request: string): string {
  return request.replace(/ \/(api|apis\/[^/]+)\/[^/]+\/(namespaces\/[^/]+\/)?/, ' ').replace(/\?.*/, '');
}
