import {
  apiVersionOf,
  hasCause,
  isRecord,
  type KubernetesObject,
  type ListMeta,
  type Persisted,
  type ResourceNames,
  type ResourceType,
  StatusError,
} from '@flotilla/api';
import { retry } from '@flotilla/base';
import { laggingCacheRetry } from './limits.ts';
import { acceptMetadata } from './metadata-only.ts';
import type { Requester } from './requester.ts';
import { resourcePath } from './resource-type.ts';
import type { Query, RawRequest } from './transport/raw-request.ts';
import { openWatch, type WatchEvent, type WatchOptions } from './watch/watch.ts';

export interface CallOptions {
  readonly namespace?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with each of the API server's warnings. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

export interface GetOptions extends CallOptions {
  readonly resourceVersion?: string;
}

export interface ListOptions extends CallOptions {
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly limit?: number;
  readonly continue?: string;
  readonly resourceVersion?: string | undefined;
  readonly resourceVersionMatch?: 'Exact' | 'NotOlderThan';
  /** If true, the server may omit everything but each object's metadata. */
  readonly metadataOnly?: boolean | undefined;
}

export interface WriteOptions extends CallOptions {
  readonly dryRun?: boolean;
  readonly fieldManager?: string;
  readonly fieldValidation?: 'Ignore' | 'Warn' | 'Strict';
}

export type PatchType = 'json' | 'merge' | 'strategic' | 'apply';

export interface PatchOptions extends WriteOptions {
  /** The patch format. Defaults to a strategic merge patch. */
  readonly type?: PatchType;
  readonly subresource?: string;
  readonly force?: boolean;
}

export interface DeleteOptions extends CallOptions {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: 'Orphan' | 'Background' | 'Foreground';
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
  readonly dryRun?: boolean;
}

export interface ResourceList<T extends KubernetesObject> {
  readonly metadata: ListMeta;
  readonly items: readonly Persisted<T>[];
}

interface ListResponse<T extends KubernetesObject> {
  readonly kind?: string;
  readonly metadata?: ListMeta | null;
  readonly items?: Persisted<T>[] | null;
}

const patchContentTypes: Record<PatchType, string> = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
};

interface ParentClient extends Requester {
  resource<T extends KubernetesObject>(type: ResourceType<T>): ResourceClient<T>;
}

/**
 * A typed client for one kind. Writes use the object's `metadata.namespace`, or else
 * `options.namespace`. Every method throws StatusError for an error response, ConnectionError for
 * no response, or the signal's reason.
 */
export class ResourceClient<T extends KubernetesObject> {
  readonly type: ResourceNames;
  readonly client: ParentClient;

  constructor(client: ParentClient, type: ResourceType<T>) {
    this.client = client;
    this.type = type;
  }

  get(name: string, options: GetOptions = {}): Promise<Persisted<T>> {
    return this.#call('GET', this.#path(options, name), { resourceVersion: options.resourceVersion }, options);
  }

  /** Adds `apiVersion` and `kind` to the items, since the server omits them in lists. */
  async list(options: ListOptions = {}): Promise<ResourceList<T>> {
    const { labelSelector, fieldSelector, limit, resourceVersion, resourceVersionMatch } = options;
    const query = { labelSelector, fieldSelector, limit, continue: options.continue, resourceVersion, resourceVersionMatch };
    const headers = options.metadataOnly === true ? { accept: acceptMetadata('PartialObjectMetadataList') } : {};
    const { signal, onWarning } = options;
    const request = { method: 'GET', path: this.#path(options), query, headers, signal, onWarning } as const;
    const list = await this.#outlastingLag(() => this.client.request<ListResponse<T> | undefined>(request), options);
    // An aggregated API server may encode an empty list's items as null, or omit them.
    const items = list?.items ?? (list?.kind?.endsWith('List') ? [] : undefined);
    if (!Array.isArray(items) || !items.every((item) => isRecord(item?.metadata)))
      throw new StatusError(500, 'InternalError', `unexpected response from the server: expected a list of ${this.type.plural}`);
    const apiVersion = apiVersionOf(this.type);
    const { kind } = this.type;
    return { metadata: list?.metadata ?? {}, items: items.map((item) => ({ ...item, apiVersion, kind })) };
  }

  create(object: T, options: WriteOptions = {}): Promise<Persisted<T>> {
    return this.#call('POST', this.#path(this.#at(object, options)), writeQuery(options), options, this.#complete(object));
  }

  /** Throws StatusError Conflict (409) if the object's `resourceVersion` is outdated. */
  update(object: T, options: WriteOptions = {}): Promise<Persisted<T>> {
    return this.#put(object, options);
  }

  updateStatus(object: T, options: WriteOptions = {}): Promise<Persisted<T>> {
    return this.#put(object, options, 'status');
  }

  patch(name: string, patch: unknown, options: PatchOptions = {}): Promise<Persisted<T>> {
    const { type = 'strategic', subresource } = options;
    const query = { ...writeQuery(options), force: options.force === true ? true : undefined };
    const path = this.#path(options, name, subresource);
    return this.#call('PATCH', path, query, options, patch, patchContentTypes[type]);
  }

  patchStatus(name: string, patch: unknown, options: PatchOptions = {}): Promise<Persisted<T>> {
    return this.patch(name, patch, { ...options, subresource: 'status' });
  }

  /** @returns the object while it is still terminating, or a Status once it is gone */
  delete(name: string, options: DeleteOptions = {}): Promise<KubernetesObject> {
    return this.#call('DELETE', this.#path(options, name), {}, options, deleteBody(options));
  }

  deleteCollection(
    options: DeleteOptions & Pick<ListOptions, 'labelSelector' | 'fieldSelector'> = {},
  ): Promise<KubernetesObject> {
    const { labelSelector, fieldSelector } = options;
    return this.#call('DELETE', this.#path(options), { labelSelector, fieldSelector }, options, deleteBody(options));
  }

  /** Reads a subresource, for example `getSubresource<Scale>('hello', 'scale', { namespace })`. */
  getSubresource<R>(name: string, subresource: string, options: CallOptions = {}): Promise<R> {
    return this.#call<R>('GET', this.#path(options, name, subresource), {}, options);
  }

  /**
   * Posts to a subresource such as binding, eviction or token, for example `createSubresource('web-1',
   * 'binding', { … }, { namespace })`.
   */
  createSubresource<R>(name: string, subresource: string, body: unknown, options: WriteOptions = {}): Promise<R> {
    return this.#call<R>('POST', this.#path(options, name, subresource), writeQuery(options), options, body);
  }

  updateSubresource<R>(name: string, subresource: string, body: unknown, options: WriteOptions = {}): Promise<R> {
    return this.#call<R>('PUT', this.#path(options, name, subresource), writeQuery(options), options, body);
  }

  /**
   * Yields events in `resourceVersion` order until the server ends the watch, the consumer stops
   * iterating, or the signal aborts, which throws its reason. The server normally ends a watch
   * after some minutes; watch again from the last `resourceVersion` seen.
   * @throws StatusError Expired (410) if `resourceVersion` has been compacted; list again
   */
  watch(options: WatchOptions = {}): AsyncGenerator<WatchEvent<T>, void, undefined> {
    return openWatch<T>(this.client, this.#path(options), options);
  }

  #put(object: T, options: WriteOptions, subresource?: string): Promise<Persisted<T>> {
    const path = this.#path(this.#at(object, options), object.metadata.name ?? '', subresource);
    return this.#call('PUT', path, writeQuery(options), options, this.#complete(object));
  }

  #call<R = Persisted<T>>(
    method: RawRequest['method'],
    path: string,
    query: Query,
    { signal, onWarning }: CallOptions,
    body?: unknown,
    contentType?: string,
  ): Promise<R> {
    const request = { method, path, query, body, signal, onWarning };
    return this.client.request<R>({ ...request, ...(contentType !== undefined && { contentType }) });
  }

  #at(object: T, options: CallOptions): CallOptions {
    return { namespace: object.metadata.namespace ?? options.namespace ?? this.client.defaultNamespace };
  }

  /**
   * A command with a `--timeout` repeats a list while the API server's watch cache lags. A daemon does not, because its
   * informers and controllers back off by themselves, which lets an overloaded store recover.
   */
  #outlastingLag<R>(request: () => Promise<R>, { signal }: CallOptions): Promise<R> {
    const { clock, transport } = this.client;
    let firstFailureMs: number | undefined;
    const delayAfter = (error: unknown) => {
      if (!hasCause(error, 'ResourceVersionTooLarge')) return undefined;
      firstFailureMs ??= clock.monotonicMs();
      const limitMs = Math.min(transport.commandTimeoutMs ?? 0, laggingCacheRetry.forMsMax);
      return clock.monotonicMs() - firstFailureMs < limitMs ? laggingCacheRetry.delayMs : undefined;
    };
    return retry(request, delayAfter, clock, signal);
  }

  #path(options: CallOptions, name?: string, subresource?: string): string {
    return resourcePath(this.type, options.namespace, name, subresource);
  }

  #complete(object: T): unknown {
    return { ...object, apiVersion: apiVersionOf(this.type), kind: this.type.kind };
  }
}

function writeQuery(options: WriteOptions): Query {
  const { fieldManager, fieldValidation } = options;
  return { fieldManager, fieldValidation, dryRun: options.dryRun === true ? 'All' : undefined };
}

function deleteBody(options: DeleteOptions): unknown {
  const { gracePeriodSeconds, propagationPolicy, preconditions } = options;
  const dryRun = options.dryRun === true ? ['All'] : undefined;
  return { apiVersion: 'v1', kind: 'DeleteOptions', gracePeriodSeconds, propagationPolicy, preconditions, dryRun };
}
