import type { Cancel, Clock } from '@flotilla/base';
import { podChecks } from '../limits.ts';
import { SlotSet } from './slot-set.ts';

/** No process can listen on port 0, so a live kernel refuses it: unseen by the application, and even if its accept queue is full. */
export const closedPort = 0;

export interface PodMonitorDeps {
  readonly clock: Clock;
  /** Starts a connection to a port of the pod, whose outcome goes to `responded` or `probeFailedLocally`. */
  probe(port: number): void;
  /** Whether an EndpointSlice lists the pod as ready. */
  isReady(): boolean;
  /** Whether an EndpointSlice lists the pod as not ready. */
  isUnready(): boolean;
  /** Whether its clients would have nowhere else to go, so that they gain nothing from a reset. */
  isLastEndpoint(): boolean;
  onResponse(): void;
  onChange(change: 'avoided' | 'recovered' | 'retried' | 'removed'): void;
}

/** `unreachable` repeats while it holds. `lost`: the cluster has withdrawn the pod too, so its connections should end. */
export type PodListener = (event: 'unreachable' | 'lost') => void;

type State =
  | { readonly name: 'reachable' }
  | { readonly name: 'waiting'; rounds: number }
  | { readonly name: 'avoided'; hasResponse: boolean; goodRounds: number; silentRounds: number; unusedRounds: number }
  | { readonly name: 'removed' };

const reachable: State = { name: 'reachable' };

/**
 * Decides whether one port of a pod is reachable. It probes only after traffic has gone without a response.
 *
 * It counts rounds, not elapsed time. After a stall of this process, timers run before the responses that arrived meanwhile are
 * read, so a deadline would blame the pod. Here, a stall of any length costs one round.
 */
export class PodMonitor {
  readonly #port: number;
  readonly #deps: PodMonitorDeps;
  readonly #listeners = new SlotSet<PodListener>();
  #state = reachable;
  #hasEverResponded = false;
  #recoveryRounds: number = podChecks.recoveryRounds;
  #recoveredAtMs = -Infinity;
  #cancelTimer: Cancel | undefined;

  /** @param port `closedPort` if the pod has no TCP port */
  constructor(port: number, deps: PodMonitorDeps) {
    this.#port = port;
    this.#deps = deps;
  }

  /** True while the pod is unreachable, and until it has responded steadily again. */
  get isAvoided(): boolean {
    return this.#state.name === 'avoided';
  }

  get isUnreachable(): boolean {
    return this.#state.name === 'avoided' && this.#state.silentRounds >= podChecks.relapseRounds;
  }

  /** Call when the pod is sent something, or would be if it were not avoided. */
  expectResponse(): void {
    if (this.#state.name === 'removed') return;
    if (this.#state.name === 'avoided') this.#state.unusedRounds = 0;
    else if (this.#state.name === 'reachable') this.#state = { name: 'waiting', rounds: 0 };
    this.#schedule();
  }

  /** Call for any sign of life, including a refused connection. */
  responded(): void {
    this.#hasEverResponded = true;
    if (this.#state.name === 'waiting') this.#state = reachable;
    else if (this.#state.name === 'avoided') {
      this.#state.hasResponse = true;
      this.#state.silentRounds = 0;
    }
    this.#deps.onResponse();
  }

  /** Call for a datagram from a UDP pod. Until the pod has responded to a probe, probing continues, to learn whether it does. */
  receivedDatagram(): void {
    if (this.#hasEverResponded) this.responded();
    else this.#deps.onResponse();
  }

  /** A probe that could not be sent, as for lack of file descriptors, says nothing about the pod. */
  probeFailedLocally(): void {
    if (this.#state.name === 'waiting') this.#state.rounds = 0;
  }

  /** Registers a connection or request, until the result is called. */
  watch(listener: PodListener): Cancel {
    const remove = this.#listeners.add(listener);
    return () => {
      remove();
      if (this.#listeners.size === 0) this.#schedule();
    };
  }

  stop(): void {
    this.#state = { name: 'removed' };
    this.#cancelTimer?.();
  }

  #schedule(): void {
    if (this.#state.name === 'removed') return;
    this.#cancelTimer ??= this.#deps.clock.after(this.isAvoided ? podChecks.avoidedRoundMs : podChecks.roundMs, this.#onRound);
  }

  readonly #onRound = (): void => {
    this.#cancelTimer = undefined;
    if (this.#listeners.size === 0 && !this.#deps.isReady() && !this.#mayReturn()) this.#remove();
    else if (this.#state.name === 'waiting') this.#waitingRound(++this.#state.rounds);
    else if (this.#state.name === 'avoided') this.#avoidedRound(this.#state);
  };

  /** The endpoint of a lost node is ready again at that node's first heartbeat, and must still prove steady before it is used. */
  #mayReturn(): boolean {
    return this.#state.name === 'avoided' && this.#state.unusedRounds < podChecks.unusedRoundsMax && this.#deps.isUnready();
  }

  #waitingRound(round: number): void {
    if (round < podChecks.unreachableRound) {
      if (round === podChecks.firstProbeRound) this.#deps.probe(closedPort);
      else if (round > podChecks.firstProbeRound) this.#probeBothPorts();
      this.#schedule();
    } else if (this.#port === closedPort && !this.#hasEverResponded) {
      this.#state = reachable; // A NetworkPolicy may drop every probe of this pod.
    } else this.#avoid();
  }

  #avoid(): void {
    const { stableMs, recoveryRounds, recoveryRoundsMax, relapseRounds } = podChecks;
    const wasStable = this.#deps.clock.monotonicMs() - this.#recoveredAtMs > stableMs;
    this.#recoveryRounds = wasStable ? recoveryRounds : Math.min(2 * this.#recoveryRounds, recoveryRoundsMax);
    this.#state = { name: 'avoided', hasResponse: false, goodRounds: 0, silentRounds: relapseRounds, unusedRounds: 0 };
    this.#deps.onChange('avoided');
    this.#notify('unreachable');
    this.#probeBothPorts();
    this.#schedule();
  }

  #avoidedRound(state: Extract<State, { name: 'avoided' }>): void {
    if (state.hasResponse) state.goodRounds++;
    else state.silentRounds++;
    state.hasResponse = false;
    if (this.isUnreachable) {
      state.goodRounds = 0;
      this.#notify('unreachable');
    }
    const isLost = state.silentRounds >= podChecks.lostRounds && !this.#deps.isReady() && !this.#deps.isLastEndpoint();
    if (isLost) this.#notify('lost');

    if (state.goodRounds >= this.#recoveryRounds) {
      this.#state = reachable;
      this.#recoveredAtMs = this.#deps.clock.monotonicMs();
      this.#deps.onChange('recovered');
    } else if (isLost && !this.#mayReturn()) {
      this.#remove();
    } else if (this.#port === closedPort && state.silentRounds >= podChecks.udpRetryRounds) {
      // A new NetworkPolicy may be dropping the probes. Then only a client's datagram can show that the pod is reachable.
      this.#state = reachable;
      this.#deps.onChange('retried');
    } else if (++state.unusedRounds < podChecks.unusedRoundsMax || this.#listeners.size > 0 || !this.#deps.isReady()) {
      this.#probeBothPorts();
      this.#schedule();
    }
  }

  /** A NetworkPolicy may drop the probes of the closed port, and a full accept queue those of the real one. */
  #probeBothPorts(): void {
    this.#deps.probe(closedPort);
    if (this.#port !== closedPort) this.#deps.probe(this.#port);
  }

  #notify(event: 'unreachable' | 'lost'): void {
    for (const listener of this.#listeners.items()) listener(event);
  }

  #remove(): void {
    this.stop();
    this.#deps.onChange('removed');
  }
}
