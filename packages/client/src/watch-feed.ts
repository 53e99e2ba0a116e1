import type { ApiClient } from './api-client.js';
import { ConnectionError, mayHaveBeenSent } from './connection-error.js';
import type { EventStream } from './event-stream.js';
import { feedFromRequest } from './watch-request.js';

/** One watch's connection, or its part of one. */
export interface WatchFeed {
  pause(): void;
  resume(): void;
  close(): void;
}

/**
 * Feeds a watch's events, one text per event, into a stream until either side ends it: over the HTTP/2 connection that all watches share, or, where
 * a server has none to offer, over a WebSocket.
 * @returns what ends it
 */
export function feedWatch({ transport, clock }: ApiClient, pathAndQuery: string, stream: EventStream): () => void {
  const { server } = transport;
  let feed: WatchFeed | undefined;
  let isClosed = false;
  const close = () => {
    isClosed = true;
    feed?.close();
  };
  const fail = (error: unknown) => {
    if (isClosed) return;
    transport.failed(server);
    const failure = new ConnectionError(server, mayHaveBeenSent(error), error);
    if (feed === undefined) transport.reachability.failed(server, failure);
    stream.fail(failure);
    close();
  };
  stream.onPause = () => feed?.pause();
  stream.onResume = () => feed?.resume();
  const open = async () => {
    const request = await transport.openStream(server, pathAndQuery);
    transport.reachability.succeeded(server);
    if (request !== undefined) return feedFromRequest(request, stream, fail);
    const { WatchSocket } = await import('./watch-socket.js'); // memory that most processes need not spend
    return new WatchSocket(transport, clock, server, pathAndQuery, stream, fail);
  };
  open().then((opened) => {
    feed = opened;
    if (isClosed) feed.close();
  }, fail);
  return close;
}
