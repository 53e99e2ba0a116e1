import {
  type ClaimContext,
  equalJson,
  type GroupResource,
  groupResourceText,
  inQuotaScopes,
  type KubernetesObject,
  type Persisted,
  quotaNamesOf,
  quotaUsageOf,
  type ResourceQuota,
  recountQuota,
  resourceTypes,
} from '@flotilla/api';
import { sleepUnlessAborted } from '@flotilla/base';
import { type Informer, joinKey, keyOf, namespaceIndex, type ServedResource } from '@flotilla/client';
import { changed, done, only } from '@flotilla/controller-kit';
import type { Controller } from '../../controller.js';
import { unlessNotFound } from '../../shared/not-found.js';
import { confirmCount, type UsageSample } from './confirm.js';

const name = 'resourcequota-controller';
const workers = 2;
/**
 * The full resync period, Kubernetes' default. A resync releases quota that was charged for objects
 * that were never created.
 */
const resyncPeriodMs = 300_000;
/** Resources whose objects can change their usage on update. All others are only counted, for which their metadata suffices. */
const changing: ReadonlySet<string> = new Set(['pods', 'services', 'persistentvolumeclaims']);

/**
 * After this time, an object that admission counted against a quota is assumed to be cached or never to have
 * been created.
 */
const settleMs = 500;
/**
 * Replaces `settleMs` while objects are only created. A low count then most likely means that the
 * cache lags, and accepting it would let a burst of creates exceed the quota.
 */
const cacheLagMaxMs = 10_000;

interface Counted {
  readonly resource: GroupResource;
  readonly informer: Informer<KubernetesObject>;
}

/**
 * Reports each ResourceQuota's usage in its status. The API server adds what it admits; this controller recounts when an object or a
 * quota changes, and periodically.
 */
export const resourceQuotaController: Controller = {
  name,
  alias: 'resourcequota',
  start({ client, informers, served, clock, newController }) {
    const quotas = informers.informer(resourceTypes.resourceQuotas);
    const statuses = client.resource(resourceTypes.resourceQuotas);
    const controller = newController(name, { workers }).for(quotas, {
      update: (before, quota) => !equalJson(quota.spec, before.spec) || !equalJson(quota.spec?.hard, quota.status?.hard),
    });
    const enqueue = (concerned: readonly Persisted<ResourceQuota>[]) => {
      for (const quota of concerned) controller.queue.add(keyOf(quota));
    };
    /** By quota: when one of its objects was last deleted or changed its usage. */
    const releasedAtMs = new Map<string, number>();
    const counted = new Set<Counted>();
    let claimContextOf: ((namespace: string) => ClaimContext) | undefined;
    /** What a ResourceClaim is charged depends on DeviceClasses and on its pod. */
    const followClaims = () => {
      const classes = informers.informer(resourceTypes.deviceClasses);
      const pods = informers.informer(resourceTypes.pods);
      const claims = informers.informer(resourceTypes.resourceClaims);
      controller.watch(
        classes,
        () => quotas.list().map(keyOf),
        changed(({ spec }) => spec.extendedResourceName),
      );
      return (namespace: string): ClaimContext => ({
        deviceClass: (className) => classes.get(className),
        pod: (podName) => pods.get(joinKey(namespace, podName)),
        claims: () => claims.byIndex(namespaceIndex, namespace),
      });
    };
    const count = (type: ServedResource, gone: AbortSignal) => {
      if (!isCounted(type)) return;
      const resource = { group: type.group, resource: type.plural };
      const isChanging = resource.group === '' && changing.has(resource.resource);
      const isClaims = groupResourceText(resource) === 'resourceclaims.resource.k8s.io';
      if (isClaims) claimContextOf ??= followClaims();
      const informer = isChanging || isClaims ? informers.informer<KubernetesObject>(type) : informers.metadataInformer(type);
      const limits = ({ spec }: ResourceQuota) => quotaNamesOf(resource, Object.keys(spec?.hard ?? {})).length > 0;
      // Compare scopes too: an update can move unchanged usage into or out of a quota's scope.
      const usage = (object: Persisted) => ({
        amounts: quotaUsageOf(resource, object as object, clock.wallMs()),
        inScope: quotas
          .byIndex(namespaceIndex, object.metadata.namespace ?? '')
          .map(({ spec = {} }) => inQuotaScopes(spec, resource, object as object)),
      });
      const quotaKeys = ({ metadata }: Persisted) =>
        quotas
          .byIndex(namespaceIndex, metadata.namespace ?? '')
          .filter(limits)
          .map(keyOf);
      const release = (object: Persisted) => {
        const keys = quotaKeys(object);
        for (const key of keys) releasedAtMs.set(key, clock.monotonicMs());
        return keys;
      };
      const stopWatch = controller.watch(
        informer,
        { create: quotaKeys, update: release, delete: release },
        isChanging ? changed(usage) : only('create', 'delete'),
      );
      const one = { resource, informer };
      counted.add(one);
      // Recount once the cache has synced: an empty list causes no event, but its count of zero
      // must be reported.
      informer.synced(gone).then(
        () => enqueue(quotas.list().filter(limits)),
        () => undefined,
      );
      const remove = () => {
        counted.delete(one);
        stopWatch();
        informers.release(informer);
      };
      gone.addEventListener('abort', remove, { once: true });
    };

    const samples = new Map<string, UsageSample & { readonly atMs: number }>();

    const reconcile = async (key: string, signal: AbortSignal) => {
      const quota = quotas.get(key);
      if (quota === undefined) {
        samples.delete(key);
        releasedAtMs.delete(key);
        return done;
      }
      const { namespace = '' } = quota.metadata;
      // Resources whose cache has not synced keep their current usage.
      const filled = [...counted].filter(({ informer }) => informer.hasSynced);
      // A resource is watched in two versions while discovery of its preferred version fails. Count it once.
      const distinct = new Map(filled.map((one) => [groupResourceText(one.resource), one]));
      const objects = [...distinct.values()].map(({ resource, informer }) => ({
        resource,
        objects: informer.byIndex(namespaceIndex, namespace),
      }));
      const counts = recountQuota(quota, objects, clock.wallMs(), claimContextOf?.(namespace));
      const { hard: hardBefore, used: usedBefore = {} } = quota.status ?? {};
      const nowMs = clock.monotonicMs();
      const sample = samples.get(key);
      const settled = sample !== undefined && nowMs - sample.atMs >= settleTimeMs(releasedAtMs.get(key), nowMs);
      const { used, open } = confirmCount(counts.used ?? {}, usedBefore, settled ? sample : undefined);
      // Discard the saved `status.used` baseline before writing the status. A write that returns an error may
      // still have lowered the usage, which would make the baseline wrong.
      if (!open || settled) samples.delete(key);
      if (!equalJson({ hard: counts.hard, used }, { hard: hardBefore, used: usedBefore })) {
        await unlessNotFound(statuses.updateStatus({ ...quota, status: { hard: counts.hard ?? {}, used } }, { signal }));
      }
      if (open && !samples.has(key)) samples.set(key, { atMs: nowMs, used });
      return open ? { requeueAfterMs: settleMs } : done;
    };
    return async (signal) => {
      const resync = async () => {
        while (!signal.aborted) {
          await sleepUnlessAborted(clock, resyncPeriodMs, signal);
          enqueue(quotas.list());
        }
      };
      served.follow(count);
      await Promise.all([controller.complete(reconcile)(signal), resync()]);
    };
  },
};

function settleTimeMs(releasedAtMs: number | undefined, nowMs: number): number {
  return releasedAtMs !== undefined && nowMs - releasedAtMs < cacheLagMaxMs ? settleMs : cacheLagMaxMs;
}

export function isCounted({
  namespaced,
  group,
  kind,
  verbs,
}: Pick<ServedResource, 'namespaced' | 'group' | 'kind' | 'verbs'>): boolean {
  const isEvent = kind === 'Event' && (group === '' || group === 'events.k8s.io');
  return namespaced && !isEvent && verbs.includes('list') && verbs.includes('watch');
}
