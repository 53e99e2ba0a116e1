import type { StoreError, WatchRequest, WatchResponse } from '@flotilla/mvcc';

/** PEM-encoded certificates and key. */
export interface TlsMaterial {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
}

/** A pending request. Request and watch IDs are unique within a store client. */
export interface OutgoingRequest<Request> {
  readonly id: number;
  readonly request: Request;
  /** The size counted against `pendingBytesMax`. */
  readonly bytes: number;
  /**
   * Whether the request may modify the store. A write that was sent is retried only if the member
   * reports that it was not executed.
   */
  readonly write: boolean;
}

/** A driver's connection to one member. Results are reported through `MemberEvents`. */
export interface MemberConnection<Request> {
  send(outgoing: OutgoingRequest<Request>): void;
  /** Tells the connection that the caller no longer waits for the response to request `id`. */
  abandon(id: number): void;
  createWatch(id: number, request: WatchRequest): void;
  /**
   * Acknowledges consumed bytes of a watch's responses. The member may send at most
   * `watchWindowBytes` of unacknowledged data.
   */
  acknowledge(id: number, bytes: number): void;
  requestProgress(id: number): void;
  cancelWatch(id: number): void;
  close(): void;
}

export interface MemberEvents<Answer> {
  opened(): void;
  /** The member is responsive: it has responded to a request or a ping. */
  alive(): void;
  answered(id: number, answer: Answer): void;
  /**
   * Reports a failed request. It is retried if the error code is `unavailable`, which means that it was not
   * executed or is a read. Every other error is final.
   */
  failed(id: number, error: StoreError): void;
  watchCreated(id: number, revision: number): void;
  /** All events of one revision. A response without events is a progress notification. */
  watchResponse(id: number, response: WatchResponse, bytes: number): void;
  watchEnded(id: number, error: StoreError): void;
  /**
   * The connection is draining: it accepts no more requests and its watches have ended, but
   * responses may still arrive.
   */
  leaving(reason: string): void;
  /** Reports that the connection has closed. Called last and exactly once, even if the connection never opened. */
  closed(reason: string): void;
}

/** @param tls undefined for a plaintext connection */
export type Connect<Request, Answer> = (
  endpoint: string,
  tls: TlsMaterial | undefined,
  events: MemberEvents<Answer>,
) => MemberConnection<Request>;
