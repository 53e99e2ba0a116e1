import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2';
import { isIP } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { Clock } from '@flotilla/base';
import { headerObject } from '@flotilla/http';
import { podIdleMs, podStreamsMax, sessionMegabytesMax } from '../limits.ts';
import { originOf, poolKeyOf, type Target } from './backend.ts';
import type { DialedSocket, Dialer } from './dialer.ts';
import { hasBody } from './exchange.ts';
import { requestHeaders } from './headers.ts';
import { initialWindowSize, ReceiveWindows, type TrackStream } from './receive-windows.ts';
import type { HttpLease, Relay } from './relay.ts';

interface Connection {
  readonly session: ClientHttp2Session;
  readonly dialed: DialedSocket;
  readonly track: TrackStream;
  streams: number;
}

/** HTTP/2 to pods, with one connection per pod until its stream limit is reached. */
export class Http2Transport {
  readonly #connections = new Map<string, Connection>();
  readonly #dialer: Dialer;
  readonly #windows: ReceiveWindows;

  constructor(dialer: Dialer, clock: Clock) {
    this.#windows = new ReceiveWindows(clock);
    this.#dialer = dialer;
  }

  lease(target: Target, timeoutMs: number): HttpLease {
    const key = poolKeyOf(target);
    const pooled = this.#connections.get(key);
    const isReused = pooled !== undefined && hasRoom(pooled);
    const connection = isReused ? pooled : this.#open(target, timeoutMs);
    const { session, dialed } = connection;
    connection.streams++;
    const discard = () => {
      if (--connection.streams === 0 && this.#connections.get(key) !== connection) session.close();
    };
    const send = (relay: Relay) => dispatch(connection, relay).finally(discard);
    return { connected: session.connecting ? dialed.connected : undefined, isReused, discard, send };
  }

  close(): void {
    for (const { session } of this.#connections.values()) session.destroy();
  }

  #open(target: Target, timeoutMs: number): Connection {
    const key = poolKeyOf(target);
    const { endpoint } = target;
    const serverName = isIP(endpoint.host) === 0 && { servername: endpoint.host };
    const tls = target.tls && { ...serverName, ...target.tls.options, ALPNProtocols: ['h2'] };
    const dialed = this.#dialer.dial(endpoint, { timeoutMs, tls });
    const session = connect(originOf(target), {
      createConnection: () => dialed.socket,
      maxSessionMemory: sessionMegabytesMax,
      settings: { enablePush: false, initialWindowSize },
    });
    dialed.connected.catch(() => session.destroy());
    const connection = { session, dialed, track: this.#windows.manage(session), streams: 0 };
    const evict = () => this.#connections.get(key) === connection && this.#connections.delete(key);
    // A session error only evicts the connection from the pool, because each stream reports its own error.
    session.on('close', evict).on('goaway', evict).on('error', evict);
    const retire = () => (connection.streams === 0 ? session.destroy() : evict());
    session.setTimeout(podIdleMs.http2, retire);
    const unwatch = this.#dialer.reachability.monitorOf(endpoint)?.watch(retire);
    if (unwatch !== undefined) dialed.socket.once('close', unwatch);
    this.#connections.set(key, connection);
    return connection;
  }
}

function hasRoom({ session, streams }: Connection): boolean {
  if (session.closed || session.destroyed) return false;
  return streams < Math.min(session.remoteSettings.maxConcurrentStreams ?? Infinity, podStreamsMax);
}

async function dispatch({ session, track }: Connection, relay: Relay): Promise<void> {
  const { request, change, url = request.url } = relay.exchange;
  const { host, ...headers } = headerObject(requestHeaders(request, change));
  const endStream = !hasBody(request);

  // Unlike `close`, a signal resets the stream without first ending the request body normally.
  const cancel = new AbortController();
  const stream = session.request(
    // gRPC servers require `te: trailers`.
    { ...headers, te: 'trailers', ':method': request.method, ':path': url, ':authority': String(host) },
    { endStream, signal: cancel.signal },
  );
  track(stream);

  try {
    const trailers = await new Promise<IncomingHttpHeaders>((resolve, reject) => {
      let hasHeaders = false;
      let received: IncomingHttpHeaders | undefined;
      const onReset = () => reject(new Error(`stream closed with code ${stream.rstCode}`));
      stream.on('error', reject).once('close', onReset);
      stream.once('response', (response, flags) => {
        const isLast = (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0;
        try {
          relay.headers(Number(response[':status']), response, isLast ? 'headers' : 'trailers');
          hasHeaders = true;
          if (relay.isComplete) resolve({});
        } catch (error) {
          reject(error);
        }
      });
      stream.once('trailers', (fields) => {
        received = fields;
      });
      stream.on('data', (chunk: Buffer) => hasHeaders && relay.data(chunk));
      stream.once('end', () => {
        // Check that the response is complete, because a stream that was reset also emits 'end'.
        if (hasHeaders && (received !== undefined || stream.rstCode === constants.NGHTTP2_NO_ERROR)) resolve(received ?? {});
        else onReset();
      });
      relay.start({
        body: endStream ? null : stream,
        isHttp2: true,
        pause: () => stream.pause(),
        resume: () => stream.resume(),
        abort: reject,
      });
    });
    relay.end(trailers);
    // A finished stream closes within this turn. Resetting each one looks like a rapid-reset attack to the pod.
    if (!stream.closed) await setImmediate();
  } finally {
    if (!stream.closed) cancel.abort();
    else stream.destroy();
  }
}
