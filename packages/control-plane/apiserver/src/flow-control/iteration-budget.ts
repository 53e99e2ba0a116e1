import { seatsPerIterationMax } from '../limits.js';

interface Lane {
  startedSeats: number;
  readonly waiting: { readonly seats: number; start(): void }[];
}

/**
 * Limits the work that each FlowSchema starts in one event loop iteration.
 *
 * Seats alone do not isolate requests on a single thread: hundreds of admitted requests run back to
 * back, and a Lease renewal waits for all of them at each of its steps. With this limit, iterations
 * stay short, and a request queues only behind those of its own schema. It keeps its seats
 * meanwhile, so a backlog reaches the fair queues of its priority level.
 */
export class IterationBudget {
  /**
   * For each FlowSchema, the seats started in this event loop iteration and the requests that wait for a
   * later one. `#startWaiting` is scheduled whenever the map is not empty.
   */
  readonly #lanes = new Map<string, Lane>();

  /**
   * Charges a request's seats to its FlowSchema's budget for this event loop iteration.
   * @returns undefined if the request may start now, otherwise a promise that resolves when it may
   */
  take(schema: string, seats: number): Promise<void> | undefined {
    if (this.#lanes.size === 0) setImmediate(() => this.#startWaiting());
    const lane = this.#lanes.get(schema) ?? { startedSeats: 0, waiting: [] };
    this.#lanes.set(schema, lane);
    if (lane.startedSeats >= seatsPerIterationMax) return new Promise((start) => lane.waiting.push({ seats, start }));
    lane.startedSeats += seats;
    return undefined;
  }

  #startWaiting(): void {
    for (const [schema, lane] of this.#lanes) {
      lane.startedSeats = 0;
      while (lane.startedSeats < seatsPerIterationMax) {
        const next = lane.waiting.shift();
        if (next === undefined) break;
        lane.startedSeats += next.seats;
        next.start();
      }
      if (lane.startedSeats === 0) this.#lanes.delete(schema);
    }
    if (this.#lanes.size > 0) setImmediate(() => this.#startWaiting());
  }
}
