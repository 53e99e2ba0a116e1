import type { PriorityLevelConfiguration } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { SeatBounds, Shares } from './concurrency.js';
import { QueueSet, type Waiter } from './queue-set.js';

/** The seats that an executing request occupies. */
export interface Seat {
  /** Frees the seats. Idempotent for the seats that `FlowControl.enter` returns. */
  release(): void;
}

/** The `reason` label of `apiserver_flowcontrol_rejected_requests_total`. */
export type Rejection = 'concurrency-limit' | 'queue-full' | 'time-out' | 'cancelled';

/** KEP-1040's smoothing coefficient: the decay of past demand per adjustment period. */
const demandDecay = 0.977;

/** The executing and queued requests of one priority level. */
export class PriorityLevel {
  readonly config: PriorityLevelConfiguration;
  readonly isExempt: boolean;
  bounds: SeatBounds = { nominal: 0, min: 0, max: 0 };
  /** The current limit: the nominal seats, minus those lent or plus those borrowed. */
  limit = 0;
  executing = 0;
  #demand = 0;
  #demandMax = 0;
  readonly #queues: QueueSet | undefined;
  readonly #clock: Clock;

  constructor(config: PriorityLevelConfiguration, clock: Clock) {
    this.config = config;
    this.isExempt = config.spec.type === 'Exempt';
    this.#clock = clock;
    const queuing = config.spec.limited?.limitResponse?.queuing;
    const { queues = 64, handSize = 8, queueLengthLimit = 50 } = queuing ?? {};
    this.#queues = queuing === undefined ? undefined : new QueueSet({ queues, handSize, queueLengthLimit });
  }

  get shares(): Shares {
    const { nominalConcurrencyShares = this.isExempt ? 0 : 30, lendablePercent = 0 } =
      this.config.spec.limited ?? this.config.spec.exempt ?? {};
    return { nominalConcurrencyShares, lendablePercent, borrowingLimitPercent: this.config.spec.limited?.borrowingLimitPercent };
  }

  get waiting(): number {
    return this.#queues?.waiting ?? 0;
  }

  /**
   * Takes the seats if they are free and no request is queued. A request that needs more than the
   * limit may run when the level is idle.
   */
  tryEnter(seats: number): Seat | undefined {
    if (!this.isExempt) {
      if (this.waiting > 0) return undefined;
      if (this.executing + seats > this.limit && this.executing > 0) return undefined;
      if (this.limit === 0) return undefined;
    }
    return this.#occupy(seats, undefined);
  }

  /**
   * Queues a request in one of its flow's queues.
   * @returns a promise of the seats and a function to cancel the wait, or the reason for rejection
   */
  wait(flow: string, seats: number): { readonly seat: Promise<Seat>; cancel(): void } | Rejection {
    const queues = this.#queues;
    if (queues === undefined) return 'concurrency-limit';
    const queue = queues.queueFor(flow);
    let enter: (seat: Seat) => void = () => {};
    const seat = new Promise<Seat>((resolve) => {
      enter = resolve;
    });
    const waiter: Waiter = { seats, dispatch: () => enter(this.#occupy(seats, queue)) };
    if (!queues.enqueue(queue, waiter)) return 'queue-full';
    this.#noteDemand();
    this.dispatch();
    return { seat, cancel: () => queues.remove(queue, waiter) };
  }

  /** Dispatches queued requests in fair order while seats are free. */
  dispatch(): void {
    const queues = this.#queues;
    if (queues === undefined) return;
    while (queues.waiting > 0 && this.limit > 0) {
      const free = this.executing === 0 ? Number.POSITIVE_INFINITY : this.limit - this.executing;
      const next = queues.dequeue(free);
      if (next === undefined) return;
      next.waiter.dispatch();
    }
  }

  /** Returns the smoothed peak seat demand, and starts a new measurement period. */
  takeDemand(): number {
    this.#demand = Math.max(this.#demandMax, this.#demand * demandDecay);
    this.#demandMax = this.executing + (this.#queues?.waitingSeats ?? 0);
    return this.#demand;
  }

  #occupy(seats: number, queue: number | undefined): Seat {
    this.executing += seats;
    this.#noteDemand();
    const sinceMs = queue === undefined ? 0 : this.#clock.monotonicMs();
    return {
      release: () => {
        this.executing -= seats;
        if (queue !== undefined) this.#queues?.finished(queue, seats, this.#clock.monotonicMs() - sinceMs);
        if (this.waiting > 0) this.dispatch();
      },
    };
  }

  #noteDemand(): void {
    const wanted = this.executing + (this.#queues?.waitingSeats ?? 0);
    if (wanted > this.#demandMax) this.#demandMax = wanted;
  }
}
