import type { Clock } from '@flotilla/base';

interface Expected {
  /** Pending creations by name, with their resourceVersion once the server has responded. */
  readonly creations: Map<string, string | undefined>;
  /** Pending deletions by UID. */
  readonly deletions: Set<string>;
  readonly sinceMs: number;
}

/** Unmet expectations expire after this time, so that the controller syncs again. */
const expectationTimeoutMs = 5 * 60_000;

/**
 * Tracks a controller's creates and deletes that its cache does not show yet. Until it does, the
 * controller must not act on the cache, or it would create duplicates. Keys are work queue keys.
 */
export class ControllerExpectations {
  readonly #clock: Clock;
  readonly #byKey = new Map<string, Expected>();
  #lastCacheVersion = '';

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Records the objects that the controller is about to create. Call it before sending the requests, because
   * a watch event may arrive before the response.
   */
  expectCreations(key: string, names: readonly string[]): void {
    for (const name of names) this.#pending(key).creations.set(name, undefined);
  }

  expectDeletions(key: string, uids: readonly string[]): void {
    for (const uid of uids) this.#pending(key).deletions.add(uid);
  }

  /** Whether the creation is still pending: neither observed nor failed. */
  expectsCreation(key: string, name: string): boolean {
    return this.#byKey.get(key)?.creations.has(name) === true;
  }

  /** Call when the cache shows the object, or when its creation has failed. */
  creationObserved(key: string, name: string): void {
    this.#byKey.get(key)?.creations.delete(name);
  }

  /**
   * Records the resourceVersion of a create response. If the cache reaches it without showing the
   * object, the cache missed both its creation and its deletion.
   */
  creationAnswered(key: string, name: string, resourceVersion: string): void {
    const creations = this.#byKey.get(key)?.creations;
    if (creations?.has(name) === true) creations.set(name, resourceVersion);
  }

  deletionObserved(key: string, uid: string): void {
    this.#byKey.get(key)?.deletions.delete(uid);
  }

  /** Whether the cache at this resourceVersion meets all expectations, or they have expired. */
  satisfied(key: string, cacheVersion: string): boolean {
    if (cacheVersion !== '') this.#observeCacheVersion(cacheVersion);
    const expected = this.#byKey.get(key);
    if (expected === undefined) return true;
    for (const [name, version] of expected.creations) {
      if (version !== undefined && hasReachedVersion(version, cacheVersion)) expected.creations.delete(name);
    }
    if (expected.creations.size === 0 && expected.deletions.size === 0) return true;
    // A confirmed creation never expires: the cache is known to be stale, and acting on it would create a duplicate.
    if ([...expected.creations.values()].some((version) => version !== undefined)) return false;
    return this.#clock.monotonicMs() - expected.sinceMs > expectationTimeoutMs;
  }

  forget(key: string): void {
    this.#byKey.delete(key);
  }

  /** A lower resourceVersion means that the store was restored. Confirmed creations may be lost, so let them expire. */
  #observeCacheVersion(cacheVersion: string): void {
    if (!hasReachedVersion(this.#lastCacheVersion, cacheVersion)) {
      for (const { creations } of this.#byKey.values()) for (const name of creations.keys()) creations.set(name, undefined);
    }
    this.#lastCacheVersion = cacheVersion;
  }

  /** Returns the key's expectations, and starts new ones if they are satisfied or expired. */
  #pending(key: string): Expected {
    const known = this.#byKey.get(key);
    if (known !== undefined && !this.satisfied(key, '')) return known;
    const fresh = { creations: new Map<string, string>(), deletions: new Set<string>(), sinceMs: this.#clock.monotonicMs() };
    this.#byKey.set(key, fresh);
    return fresh;
  }
}

/**
 * Whether a cache at `cacheVersion` includes the write with resourceVersion `version`. Both are
 * decimal integers that may be too large for a float.
 */
export function hasReachedVersion(version: string, cacheVersion: string): boolean {
  return version.length === cacheVersion.length ? version <= cacheVersion : version.length < cacheVersion.length;
}
