import { hasReason, type Lease, type Persisted } from '@flotilla/api';
import { Informer, type ResourceClient } from '@flotilla/client';

type LeaseSpec = NonNullable<Lease['spec']>;

/** Reads, writes and watches the Lease object of one leader election. */
export interface LeaseLock {
  /** The Lease's namespace and name for log messages, such as `kube-system/kube-scheduler`. */
  readonly name: string;
  /** @returns undefined if the Lease does not exist */
  get(signal: AbortSignal): Promise<Persisted<Lease> | undefined>;
  /** @throws StatusError AlreadyExists */
  create(spec: LeaseSpec, signal: AbortSignal): Promise<Persisted<Lease>>;
  /**
   * Replaces the Lease's spec.
   * @throws StatusError Conflict if the Lease has changed since `last` was read
   */
  update(last: Persisted<Lease>, spec: LeaseSpec, signal: AbortSignal): Promise<Persisted<Lease>>;
  /** Reports changes until the signal aborts. Best effort: it may miss some or all of them. */
  observe(listener: (lease: Persisted<Lease> | undefined) => void, signal: AbortSignal): Promise<void>;
}

/** A lock backed by a Lease in the API server. */
export function leaseLock(leases: ResourceClient<Lease>, namespace: string, name: string): LeaseLock {
  return {
    name: `${namespace}/${name}`,
    async get(signal) {
      // Unlike a list, a get does not depend on the watch cache, which may lag under load.
      try {
        return await leases.get(name, { namespace, signal });
      } catch (error) {
        if (hasReason(error, 'NotFound')) return undefined;
        throw error;
      }
    },
    create: (spec, signal) => leases.create({ ...typed, metadata: { name, namespace }, spec }, { signal }),
    update: (last, spec, signal) => leases.update({ ...last, spec }, { signal }),
    observe(listener, signal) {
      const informer = new Informer<Lease>(leases, { namespace, fieldSelector: `metadata.name=${name}` });
      informer.addHandler({ added: listener, updated: (_before, lease) => listener(lease), deleted: () => listener(undefined) });
      return informer.run(signal);
    },
  };
}

const typed = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' } as const;
