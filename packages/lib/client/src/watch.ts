import { type KubernetesObject, type Persisted, parseJson, type Status, statusErrorFrom } from '@flotilla/api';
import { EventStream } from './event-stream.js';
import type { Requester } from './requester.js';
import { isStatus } from './status.js';
import { queryText } from './transport.js';
import { feedWatch } from './watch-feed.js';

export type WatchEvent<T extends KubernetesObject> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: Persisted<T> }
  /** Reports that the watch has reached this resourceVersion. The object has no other data. */
  | { readonly type: 'BOOKMARK'; readonly object: Persisted<T> };

export interface WatchOptions {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /**
   * Starts after this version. If unset, synthetic ADDED events for existing objects come first.
   */
  readonly resourceVersion?: string;
  readonly allowWatchBookmarks?: boolean;
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal | undefined;
}

/** See `ResourceClient.watch`. */
export async function* openWatch<T extends KubernetesObject>(
  client: Requester,
  path: string,
  options: WatchOptions,
): AsyncGenerator<WatchEvent<T>, void, undefined> {
  const { labelSelector, fieldSelector, resourceVersion, timeoutSeconds, signal } = options;
  const allowWatchBookmarks = options.allowWatchBookmarks !== false;
  const query = { watch: true, labelSelector, fieldSelector, resourceVersion, timeoutSeconds, allowWatchBookmarks };
  await client.transport.refresh();
  signal?.throwIfAborted();
  const stream = new EventStream();
  const stop = () => stream.fail(signal?.reason);
  signal?.addEventListener('abort', stop, { once: true });
  const close = feedWatch(client, `${path}${queryText(query)}`, stream);
  try {
    for (let text = await stream.next(); text !== undefined; text = await stream.next()) yield eventOf<T>(text);
  } finally {
    signal?.removeEventListener('abort', stop);
    close();
  }
}

function eventOf<T extends KubernetesObject>(text: string): WatchEvent<T> {
  // The cast is safe, because the API server sends watch events in this documented format.
  const event = parseJson(text) as WatchEvent<T> | { type: 'ERROR'; object: Status };
  if (event.type === 'ERROR') throw statusErrorFrom(event.object);
  if (isStatus(event)) throw statusErrorFrom(event);
  return event;
}
