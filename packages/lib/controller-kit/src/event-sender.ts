import { hasCause, hasReason } from '@flotilla/api';
import { BoundedQueue, type Clock, type Logger } from '@flotilla/base';
import { type ApiClient, ConnectionError } from '@flotilla/client';

type Write = () => Promise<unknown>;

/**
 * Lets `EventSender` retry after an API outage: `reachability` reports when a server responds again, and
 * `clock` times the retry limit.
 */
interface Recovery {
  readonly clock: Clock;
  readonly reachability: Pick<ApiClient['transport']['reachability'], 'onNextSuccess'>;
}

/** A write that still fails this long after its first failure is dropped, as in client-go. */
const retryMs = 120_000;

/**
 * Sends event writes one at a time. When the queue is full, writes are dropped: events are
 * informational and nothing depends on them. A write that gets no response is repeated when another
 * request succeeds or another event is sent. There is no timer that could keep a process alive.
 */
export class EventSender {
  readonly #pending: BoundedQueue<Write>;
  readonly #log: Logger;
  readonly #recovery: Recovery | undefined;
  #failed: { readonly write: Write; readonly sinceMs: number } | undefined;
  #sending = false;

  /** @param recovery enables retries after an API outage; if omitted, a failed write is dropped */
  constructor(pendingMax: number, log: Logger, recovery?: Recovery) {
    this.#pending = new BoundedQueue(pendingMax);
    this.#log = log;
    this.#recovery = recovery;
  }

  /** Queues an Event write. Never throws or blocks. */
  send(request: Write): void {
    this.#pending.push(request);
    this.#resume();
  }

  readonly #resume = (): void => {
    if (!this.#sending) void this.#sendAll();
  };

  async #sendAll(): Promise<void> {
    this.#sending = true;
    for (let write = this.#failed?.write ?? this.#pending.shift(); write !== undefined; write = this.#pending.shift()) {
      try {
        await write();
      } catch (error) {
        this.#log[isRejection(error) ? 'warn' : 'debug']({ err: error }, 'failed to record an event');
        if (error instanceof ConnectionError && this.#retryLater(write)) break;
      }
      this.#failed = undefined;
    }
    this.#sending = false;
  }

  /**
   * Schedules a failed write for a retry once the API server responds again.
   * @returns false if the write must be dropped instead
   */
  #retryLater(write: Write): boolean {
    if (this.#recovery === undefined) return false;
    const nowMs = this.#recovery.clock.monotonicMs();
    this.#failed ??= { write, sinceMs: nowMs };
    if (nowMs - this.#failed.sinceMs >= retryMs) return false;
    this.#recovery.reachability.onNextSuccess(this.#resume);
    return true;
  }
}

/** Whether the server rejected an event for a reason that an operator must fix. */
function isRejection(error: unknown): boolean {
  return hasReason(error, 'Forbidden', 'Unauthorized', 'Invalid', 'BadRequest') && !hasCause(error, 'NamespaceTerminating');
}
