import { type ObjectMeta, resourceTypes } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { KeyValueStore } from '@flotilla/store-client';
import { type LegacyBehavior, legacyAnnotation, legacyBehaviors, legacyNamespace, legacyWarning } from '../legacy-behaviors.js';
import { Keys, keyBytes } from '../storage/keys.js';
import { ObjectStore } from '../storage/object-store.js';
import { RecentWrites } from '../storage/recent-writes.js';
import { storable } from '../storage/stored-object.js';

/**
 * Decides once per cluster and behavior whether the cluster is older than the strict behavior, and
 * if so annotates kube-system. Logs a warning for each behavior that the cluster keeps.
 *
 * Call it before the default objects are created: a cluster is new if it has no kube-system yet.
 * The key `<prefix>/legacybehaviors/<name>` records the decision, so that a removed annotation stays
 * removed. The write bypasses admission, because no webhook may prevent an upgrade.
 * @returns the resulting metadata of kube-system, if it exists
 */
export async function markLegacyBehaviors(
  store: KeyValueStore,
  prefix: string,
  log: Logger,
  behaviors: readonly LegacyBehavior[] = legacyBehaviors,
): Promise<ObjectMeta | undefined> {
  const keys = new Keys(prefix);
  const objects = new ObjectStore(store, new RecentWrites());
  const namespaceKey = keys.resource(resourceTypes.namespaces.plural) + legacyNamespace;

  /**
   * Decides and records whether the cluster keeps one legacy behavior, unless that is already decided.
   * @returns false after a conflict with another writer
   */
  async function mark(behavior: LegacyBehavior): Promise<boolean> {
    const key = keyBytes(keys.resource('legacybehaviors') + behavior.name);
    // Read kube-system before the behavior's `legacybehaviors` key. An API server writes that key before it
    // creates kube-system, so this order never mistakes a new cluster for an upgraded one.
    const namespace = await objects.get(namespaceKey);
    const isDecided = (await store.range({ key, keysOnly: true })).kvs.length > 0;
    const annotation = legacyAnnotation(behavior);
    if (isDecided) {
      if (namespace?.object.metadata.annotations?.[annotation] === 'true') log.warn({}, legacyWarning(behavior));
      return true;
    }
    const compare = [{ key, result: 'equal', target: { modRevision: 0 } }] as const;
    const operations = [{ put: { key, value: keyBytes(namespace === undefined ? 'new' : 'upgraded') } }];
    if (namespace === undefined) return (await store.txn({ compare, success: operations, failure: [] })).succeeded;
    const { metadata } = namespace.object;
    const annotations = { ...metadata.annotations, [annotation]: 'true' };
    const annotated = storable({ ...namespace.object, metadata: { ...metadata, annotations } });
    const result = await objects.replace(namespaceKey, annotated, namespace.modRevision, { compare, operations });
    if ('written' in result) log.warn({}, legacyWarning(behavior));
    return 'written' in result;
  }

  for (const behavior of behaviors) {
    let isMarked = false;
    while (!isMarked) isMarked = await mark(behavior);
  }
  const marked = await objects.get(namespaceKey);
  return marked && { ...marked.object.metadata, resourceVersion: String(marked.modRevision) };
}
