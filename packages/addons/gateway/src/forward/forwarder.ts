import { type Clock, errorMessage } from '@flotilla/base';
import { connectTimeoutMs, sendsMax } from '../limits.ts';
import { type Backend, tlsOf } from './backend.ts';
import { joinRewrites } from './change.ts';
import type { Dialer } from './dialer.ts';
import { bodyTooLarge, type Exchange, ForwardError, isClientGone, isRepeatable, UnusableName } from './exchange.ts';
import { Http1Transport } from './http1.ts';
import { Http2Transport } from './http2.ts';
import { Relay } from './relay.ts';
import { RoundRobin } from './round-robin.ts';

/** Chooses an endpoint for each request, and retries where that is safe. */
export class Forwarder {
  readonly #clock: Clock;
  readonly #dialer: Dialer;
  readonly #http1: Http1Transport;
  readonly #http2: Http2Transport;
  readonly #roundRobin = new RoundRobin();

  constructor(clock: Clock, dialer: Dialer) {
    this.#dialer = dialer;
    this.#http1 = new Http1Transport(dialer);
    this.#http2 = new Http2Transport(dialer, clock);
    this.#clock = clock;
  }

  /**
   * Resolves when the whole response has been written, or a tunnel is open.
   * @throws ForwardError
   */
  async forward(exchange: Exchange, backend: Pick<Backend, 'endpoints' | 'isHttp2' | 'tls'>): Promise<void> {
    const {
      request,
      response,
      isUpgrade,
      affinity,
      transfer,
      options: { bodyBytesMax, isHttp2 = backend.isHttp2, connectTimeoutMs: timeoutMs = connectTimeoutMs } = {},
    } = exchange;
    if (bodyBytesMax !== undefined && Number(request.headers['content-length']) > bodyBytesMax) throw bodyTooLarge(bodyBytesMax);

    const transport = isHttp2 && isUpgrade !== true ? this.#http2 : this.#http1;
    let failure: ForwardError | undefined;
    let sends = 0;
    const tls = tlsOf(backend, exchange.options);
    const { endpoints } = backend;
    const pinned = affinity?.pinned(request, endpoints);
    const onConnectError = (error: unknown) => {
      failure ??= connectFailure(error, backend.tls !== undefined);
    };
    const attempts = this.#dialer.attempts(this.#roundRobin, endpoints, {
      open(endpoint, mayReuse) {
        if (transfer !== undefined) transfer.endpoint = endpoint;
        return transport.lease({ endpoint, tls }, timeoutMs, mayReuse);
      },
      pinned,
      isCancelled: () => isClientGone(request),
      onConnectError,
    });

    const maySendAgain = () => !response.headersSent && isRepeatable(request) && sends + 1 < sendsMax;
    while (true) {
      const found = attempts.next();
      const next = found instanceof Promise ? await found : found;
      if (next === undefined) break;
      const { endpoint, connection } = next;
      const pin = endpoint === pinned ? undefined : affinity?.pin(request, endpoint);
      const attempt = pin === undefined ? exchange : { ...exchange, change: joinRewrites(exchange.change, pin) };
      if (transfer !== undefined) transfer.endpoint = endpoint;
      const monitor = this.#dialer.reachability.monitorOf(endpoint);
      const relay = new Relay(attempt, this.#clock, monitor);
      // A request that cannot move to another pod keeps waiting, because the outage may be brief.
      const unwatch = monitor?.watch(() => {
        if (!attempts.hasAlternative) return;
        if (!relay.isSent) connection.discard();
        else if (maySendAgain()) relay.interrupt();
      });
      try {
        await connection.send(relay);
        if (relay.ending !== undefined) await relay.ending;
        return;
      } catch (error) {
        relay.release();
        if (error instanceof ForwardError) throw error;
        if (relay.isSent) {
          failure = new ForwardError(502, `the connection to the pod failed: ${errorMessage(error)}`);
          if (!maySendAgain()) throw failure;
          sends++;
          if (connection.isReused) attempts.reconnect(endpoint);
        } else onConnectError(error);
      } finally {
        unwatch?.();
      }
      if (isClientGone(request)) break;
    }
    throw failure ?? new ForwardError(503, 'no pod accepts a connection');
  }

  close(): void {
    this.#http1.close();
    this.#http2.close();
  }
}

/** Explains a failed connection attempt, unless the explanation would reveal a pod's address. */
function connectFailure(error: unknown, isVerified: boolean): ForwardError | undefined {
  if (error instanceof UnusableName) return new ForwardError(503, error.message);
  if (!isVerified) return undefined;
  const cause = error instanceof Error && 'code' in error ? error.code : errorMessage(error);
  return new ForwardError(503, `no pod accepts a connection that satisfies its BackendTLSPolicy: ${cause}`);
}
