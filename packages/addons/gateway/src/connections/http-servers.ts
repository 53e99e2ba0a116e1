import type { EventEmitter } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server, type Http2Server, type Http2ServerRequest, type Http2Session } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Clock } from '@flotilla/base';
import { abortResponse, type Exchange } from '../forward/exchange.ts';
import { initialWindowSize, ReceiveWindows } from '../forward/receive-windows.ts';
import { shouldUpgrade, upgradeExchange } from '../forward/upgrade.ts';
import { headBytesMax, idleTimeoutMs, keepAliveMs, sessionMegabytesMax, streamsMax, tcpKeepAlive } from '../limits.ts';
import { closeOnClientError } from './client-errors.ts';
import { restoreFirstTarget } from './non-ascii-targets.ts';

// The servers for both versions of HTTP, side by side because they enforce the same limits.

type Serve = (exchange: Exchange) => Promise<void>;

export function http1Server(serve: Serve): Server {
  const server = createServer({
    shouldUpgradeCallback: shouldUpgrade,
    ...tcpKeepAlive,
    maxHeaderSize: headBytesMax,
    requestTimeout: 0, // `Relay` times out requests that make no progress
    headersTimeout: idleTimeoutMs,
    keepAliveTimeout: keepAliveMs,
    optimizeEmptyRequests: true, // a request without a body emits no events
  });
  server.maxHeadersCount = 0; // by default, Node.js silently drops the headers beyond a count; `maxHeaderSize` still applies

  // A connection has several unfinished responses if its client pipelines requests.
  const unfinished = new WeakMap<Duplex, ServerResponse[]>();
  server.on('request', (request, response) => {
    let responses = unfinished.get(request.socket);
    if (responses === undefined) {
      responses = [];
      unfinished.set(request.socket, responses);
      restoreFirstTarget(request);
    }
    if (responses.push(response) > streamsMax) return void request.socket.destroy();
    response.on('finish', () => responses.shift());
    void serve({ request, response });
  });
  server.on('clientError', (error, socket) => closeOnClientError(error, socket, unfinished.get(socket)));
  return server.on('upgrade', (request, _socket, head) => {
    restoreFirstTarget(request);
    const exchange = upgradeExchange(request, head);
    if (exchange !== undefined) void serve(exchange);
  });
}

/** HTTP/2 counts this many bytes for each header, in addition to its name and value. */
const headerOverheadBytes = 32;

export function http2Server(serve: Serve, clock: Clock): Http2Server {
  const server = createHttp2Server({
    settings: { maxConcurrentStreams: streamsMax, maxHeaderListSize: headBytesMax, initialWindowSize },
    maxHeaderListPairs: headBytesMax / headerOverheadBytes,
    maxSessionMemory: sessionMegabytesMax,
  });
  (server as EventEmitter).on('request', async (request: IncomingMessage & Http2ServerRequest, response: ServerResponse) => {
    // Node.js applies `maxHeaderListSize` only once the client has acknowledged it.
    if (request.rawHeaders.reduce((bytes, text) => bytes + text.length, 0) > headBytesMax) response.writeHead(431).end();
    else await serve({ request, response });
    // The client can hold a finished stream open, by not reading the last bytes or not ending its request.
    if (!request.stream.destroyed)
      request.stream.once(
        'close',
        clock.after(idleTimeoutMs, () => abortResponse({ request, response })),
      );
  });
  const windows = new ReceiveWindows(clock);
  return server.on('session', (session) => {
    closeWhenIdle(session, clock);
    const track = windows.manage(session);
    session.on('stream', (stream) => stream.endAfterHeaders || track(stream));
  });
}

/** Only requests count as activity: pings and unfinished headers do not. */
function closeWhenIdle(session: Http2Session, clock: Clock): void {
  const close = () => session.destroy();
  let cancel = clock.after(idleTimeoutMs, close);
  let streams = 0;
  const onStreamClosed = () => {
    if (--streams === 0 && !session.destroyed) cancel = clock.after(keepAliveMs, close);
  };
  session.once('close', () => cancel());
  session.on('stream', (stream) => {
    if (streams++ === 0) cancel();
    stream.once('close', onStreamClosed);
  });
}
