import type { KubernetesObject, Status } from '@flotilla/api';

/**
 * An object as sent to clients: in the requested version, with its resourceVersion. It is not
 * frozen, but must not be mutated.
 */
export interface EncodedObject {
  readonly object: KubernetesObject;
  /** The JSON of `object`, encoded at most once. */
  readonly bytes: Uint8Array;
}

export type WatchEventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';

export interface WatchEvent {
  readonly type: WatchEventType;
  /** The event's object, or a Status for an ERROR event, which ends the stream. */
  readonly object: KubernetesObject | Status;
  /** The encoded form of `object`. */
  readonly encoded: EncodedObject;
  /** For a MODIFIED event, the previous object with this event's resourceVersion. */
  readonly before: EncodedObject | undefined;
  /**
   * The event as one line of JSON, such as `{"type":"ADDED","object":{…}}`, with its newline. It is encoded
   * at most once for all watchers.
   */
  readonly bytes: Uint8Array;
  /** `bytes` framed as an HTTP/1.1 chunk, ready to write to a socket. */
  readonly chunk: Uint8Array;
}

/**
 * Events in batches, in order. Ends when closed, when the request's signal aborts, or after an ERROR event.
 * A reader that falls behind is dropped: its last event is then an ERROR with 410 Expired.
 */
export interface WatchEventStream extends AsyncIterable<readonly WatchEvent[]> {
  /** Whether initial events remain. If so, the next batch is available without waiting. */
  readonly hasInitialEvents?: boolean;
  close(): void;
  /** Sends a bookmark soon, if the client allows them and it has a newer revision to report. */
  requestBookmark?(): void;
}
