import { type OwnerReference, parseApiVersion } from '@flotilla/api';
import type { ObjectId } from './resources.js';

const sizeMax = 1_000;

/**
 * A bounded set of owner identities that evicts the oldest entry. It is keyed by kind, namespace, name and
 * UID, because a reference with the right UID but the wrong name or namespace does not identify the same
 * owner.
 */
export class OwnerSet {
  readonly #keys = new Set<string>();

  add({ resource, namespace, name, uid }: ObjectId): void {
    this.#keys.add(JSON.stringify([resource.group, resource.kind, namespace, name, uid]));
    const [oldest = ''] = this.#keys;
    if (this.#keys.size > sizeMax) this.#keys.delete(oldest);
  }

  /** Whether the set contains the referenced owner, either in the dependent's namespace or cluster-scoped. */
  has({ apiVersion, kind, name, uid }: OwnerReference, dependentNamespace: string): boolean {
    const { group } = parseApiVersion(apiVersion);
    return [dependentNamespace, ''].some((namespace) => this.#keys.has(JSON.stringify([group, kind, namespace, name, uid])));
  }
}
