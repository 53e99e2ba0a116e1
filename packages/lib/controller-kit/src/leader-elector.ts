import { equalJson, hasReason, type Lease, type Persisted } from '@flotilla/api';
import { type Clock, type Logger, type Random, sleepUnlessAborted, withDeadline } from '@flotilla/base';
import { microTimestamp } from './condition.ts';
import type { EventRecorder } from './event-recorder.ts';
import type { LeaseLock } from './lease-lock.ts';
import { allowShortening, forbidShortening, isLongLease, longLease, patientLease } from './long-lease.ts';

export interface LeaderElectorOptions {
  readonly lock: LeaseLock;
  /** The Lease's `holderIdentity`, which is unique to this process: `<hostname>_<uuid>`. */
  readonly identity: string;
  /** How long the lease stays valid without a renewal. */
  readonly leaseDurationMs?: number;
  /** How long a leader tries to renew, from when a renewal is due, before it stops leading. */
  readonly renewDeadlineMs?: number;
  /** The interval between attempts to acquire or renew. */
  readonly retryPeriodMs?: number;
  /** Whether no standby is expected. With the default durations, the leader then holds a long Lease (`long-lease.ts`). */
  readonly isAlone?: () => boolean;
  /** Runs while this candidate waits for the lease. It must only read. A failure is logged, and the election continues. */
  readonly standBy?: ((signal: AbortSignal) => Promise<void>) | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Records a `LeaderElection` event on the Lease when this process acquires it, and a warning if slow responses cost it the Lease. */
  readonly recorder?: Pick<EventRecorder, 'normal' | 'warning'>;
  onLeading?(leading: boolean): void;
}

/** Another process may be the leader now. The leader's work must end before this process contends again. */
export class LeadershipLostError extends Error {
  override readonly name = 'LeadershipLostError';
}

/** As in Kubernetes. */
const defaults = { leaseDurationMs: longLease.shortMs, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 } as const;
/** After lost leadership, how long `lead` may take to release local resources such as addresses. */
const cleanupMs = 500;
const jitterFactor = 1.2;
/** A Lease request times out after the renew deadline divided by this, which leaves time to retry on another connection. */
const requestsPerDeadline = 2;

/**
 * Elects at most one leader among the processes that share a Lease. Expiry is measured on the local
 * clock from when a change of the lease was observed, so it tolerates clock skew between hosts, but
 * not different clock rates.
 */
export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  readonly #leaseDurationMs: number;
  readonly #renewDeadlineMs: number;
  readonly #retryPeriodMs: number;
  #observed: Persisted<Lease> | undefined;
  #observedMs = 0;
  /** When the last successful write of the lease was sent. No candidate can have seen it earlier. */
  #writeSentMs = Number.NEGATIVE_INFINITY;
  /** When that write was sent, or a later read that found this process's long Lease. */
  #confirmedMs = 0;
  /** Whether a candidate has shortened this process's Lease, which then stays short. */
  #hasRival = false;
  /** When a response was last slow. */
  #slowMs = Number.NEGATIVE_INFINITY;
  /** Whether the last successful write was of a patient Lease. */
  #wrotePatientLease = false;
  /** Whether the deadline of the current renewal is that of a patient Lease. No shorter Lease may be written meanwhile. */
  #reliesOnPatientLease = false;
  #wake: (() => void) | undefined;

  constructor(options: LeaderElectorOptions) {
    this.#options = options;
    this.#leaseDurationMs = options.leaseDurationMs ?? defaults.leaseDurationMs;
    this.#renewDeadlineMs = options.renewDeadlineMs ?? defaults.renewDeadlineMs;
    this.#retryPeriodMs = options.retryPeriodMs ?? defaults.retryPeriodMs;
    if (this.#retryPeriodMs <= 0) throw new RangeError('the retry period must be greater than zero');
    if (this.#leaseDurationMs <= this.#renewDeadlineMs || this.#renewDeadlineMs <= this.#retryPeriodMs * jitterFactor) {
      throw new RangeError('the lease duration must exceed the renew deadline, which must exceed 1.2 times the retry period');
    }
  }

  /**
   * Acquires the lease, then runs `lead` until the signal aborts. `lead` must then return, and the
   * lease is released so that another candidate takes over immediately.
   * @throws LeadershipLostError, after which it may be called again; any error from `lead`
   */
  async run(lead: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    if (!(await this.#acquire(signal))) return;
    const { log, lock, identity } = this.#options;
    log.info({ lease: lock.name, identity }, 'became leader');
    this.#recordEvent('became leader');
    this.#options.onLeading?.(true);
    const stop = new AbortController();
    const onAbort = () => stop.abort(signal.reason);
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) onAbort();
    try {
      const renewing = this.#renew(stop.signal);
      const leading = lead(stop.signal);
      // When either the leader's work or the renewal loop ends, abort the other.
      await Promise.race([leading, renewing])
        .finally(() => stop.abort(signal.reason))
        .catch(async (error: unknown) => {
          await this.#waitForCleanup(leading);
          throw error;
        });
      await leading;
      await renewing;
      this.#recordEvent('stopped leading');
      await this.#release();
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.#reliesOnPatientLease = false;
      this.#options.onLeading?.(false);
    }
  }

  #recordEvent(what: string): void {
    const { recorder, identity } = this.#options;
    if (this.#observed !== undefined) recorder?.normal(this.#observed, 'LeaderElection', `${identity} ${what}`);
  }

  #waitForCleanup(leading: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#options.clock.after(cleanupMs, resolve);
      void Promise.allSettled([leading]).then(() => {
        cancel();
        resolve();
      });
    });
  }

  /**
   * Retries until the lease is acquired.
   * @returns false if the signal aborted first
   */
  async #acquire(signal: AbortSignal): Promise<boolean> {
    const observing = new AbortController();
    const stop = () => observing.abort(signal.reason);
    signal.addEventListener('abort', stop, { once: true });
    const observed = this.#options.lock.observe((lease) => this.#observe(lease), observing.signal);
    observed.catch((error: unknown) => this.#options.log.error({ err: error }, 'failed to watch the lease'));
    const standingBy = this.#options.standBy?.(observing.signal);
    standingBy?.catch((error: unknown) => this.#options.log.error({ err: error }, 'failed to prepare for leading'));
    try {
      while (!signal.aborted) {
        if (await this.#attempt(signal)) return true;
        await this.#waitForChance(signal);
      }
      return false;
    } finally {
      signal.removeEventListener('abort', stop);
      stop();
    }
  }

  /**
   * Waits until the lease can be acquired, or the watch reports no renewal for one retry period.
   * Without a working watch the candidate therefore polls, and sees the last renewal in time.
   */
  async #waitForChance(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const { clock, random } = this.#options;
    const retryMs = this.#retryPeriodMs * (1 + random.next() * (jitterFactor - 1));
    const wake = new AbortController();
    const onAbort = () => wake.abort();
    signal.addEventListener('abort', onAbort, { once: true });
    this.#wake = onAbort;
    let seenMs: number;
    do {
      seenMs = this.#observedMs;
      const delayMs = this.#canTake(this.#observed) ? retryMs : Math.min(retryMs, this.#expiresMs() - clock.monotonicMs());
      await sleepUnlessAborted(clock, Math.ceil(delayMs), wake.signal);
    } while (!wake.signal.aborted && this.#observedMs !== seenMs);
    this.#wake = undefined;
    signal.removeEventListener('abort', onAbort);
  }

  /** Makes one attempt to acquire or renew the lease, and returns true if it succeeded. */
  async #attempt(signal: AbortSignal): Promise<boolean> {
    const { lock, log } = this.#options;
    try {
      return await this.#take(signal);
    } catch (error) {
      const level = hasReason(error, 'Forbidden', 'Unauthorized') ? 'warn' : 'debug';
      if (!signal.aborted) log[level]({ lease: lock.name, err: error }, 'failed to update the lease');
      return false;
    }
  }

  async #take(signal: AbortSignal): Promise<boolean> {
    const { lock } = this.#options;
    const sentMs = this.#options.clock.monotonicMs();
    const lease = await this.#request(signal, (limited) => lock.get(limited));
    this.#observe(lease);
    if (lease === undefined) {
      await this.#write(signal, (limited) => lock.create(this.#spec(undefined), limited));
      return true;
    }
    if (!this.#canTake(lease)) {
      if (isLongLease(lease)) await this.#shorten(lease, signal);
      return false;
    }
    if (this.#isReadEnough(lease)) this.#confirmedMs = sentMs;
    else await this.#update(lease, signal);
    return true;
  }

  async #shorten(lease: Persisted<Lease>, signal: AbortSignal): Promise<void> {
    const spec = { ...lease.spec, leaseDurationSeconds: longLease.shortMs / 1_000 };
    this.#observe(await this.#request(signal, (limited) => this.#options.lock.update(lease, spec, limited)));
  }

  #wantsLongLease(): boolean {
    const hasDefaults =
      this.#leaseDurationMs === defaults.leaseDurationMs &&
      this.#renewDeadlineMs === defaults.renewDeadlineMs &&
      this.#retryPeriodMs === defaults.retryPeriodMs;
    return hasDefaults && !this.#hasRival && this.#options.isAlone?.() === true;
  }

  #isSlow(): boolean {
    return this.#options.clock.monotonicMs() - this.#slowMs < patientLease.heldMs;
  }

  #wantsPatientLease(): boolean {
    return this.#reliesOnPatientLease || (this.#isSlow() && this.#wantsLongLease());
  }

  /** Whether reading this Lease replaces a renewal. */
  #isReadEnough(lease: Persisted<Lease>): boolean {
    const isWriteDue = this.#options.clock.monotonicMs() - this.#writeSentMs >= longLease.writePeriodMs;
    return this.#isOurs(lease) && isLongLease(lease) && this.#wantsLongLease() && !this.#isSlow() && !isWriteDue;
  }

  #update(last: Persisted<Lease>, signal: AbortSignal): Promise<void> {
    const { lock, identity } = this.#options;
    const spec = this.#spec(last);
    if (this.#wantsPatientLease()) {
      const patientSpec = { ...spec, leaseDurationSeconds: patientLease.durationMs / 1_000 };
      return this.#write(signal, (limited) => lock.update(forbidShortening(last), patientSpec, limited), { isPatient: true });
    }
    if (!this.#wantsLongLease()) return this.#write(signal, (limited) => lock.update(last, spec, limited));
    const longSpec = { ...spec, leaseDurationSeconds: longLease.longMs / 1_000 };
    return this.#write(signal, (limited) => lock.update(allowShortening(last, identity), longSpec, limited));
  }

  async #request<T>(signal: AbortSignal, send: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock } = this.#options;
    const limitMs = this.#wantsPatientLease() ? patientLease.requestMs : this.#renewDeadlineMs / requestsPerDeadline;
    const sentMs = clock.monotonicMs();
    try {
      return await withDeadline(clock, limitMs, signal, send);
    } finally {
      if (clock.monotonicMs() - sentMs >= patientLease.slowResponseMs) this.#slowMs = clock.monotonicMs();
    }
  }

  async #write(
    signal: AbortSignal,
    send: (signal: AbortSignal) => Promise<Persisted<Lease>>,
    { isPatient = false } = {},
  ): Promise<void> {
    const sentMs = this.#options.clock.monotonicMs();
    this.#wrotePatientLease = false; // A write that fails may still take effect.
    this.#observe(await this.#request(signal, send));
    this.#wrotePatientLease = isPatient;
    this.#writeSentMs = sentMs;
    this.#confirmedMs = sentMs;
  }

  /**
   * Renews until the signal aborts.
   * @throws LeadershipLostError
   */
  async #renew(signal: AbortSignal): Promise<void> {
    const { clock, lock, log, recorder } = this.#options;
    while (!signal.aborted) {
      this.#reliesOnPatientLease = this.#wrotePatientLease && this.#isSlow() && this.#wantsLongLease();
      const { delayMs, limitMs } = this.#nextRenewal();
      const renewed = await withDeadline(clock, limitMs, signal, (limited) => this.#renewUntil(delayMs, limited));
      if (renewed || signal.aborted) continue;
      log.error({ lease: lock.name }, 'lost leadership');
      if (this.#isSlow() && this.#observed !== undefined)
        recorder?.warning(this.#observed, 'LeadershipLost', 'the API responded too slowly to renew the Lease');
      throw new LeadershipLostError(
        this.#isOurs(this.#observed)
          ? `could not renew the lease ${lock.name} in ${Math.round(limitMs)} ms`
          : `the lease ${lock.name} is no longer held by this process`,
      );
    }
  }

  /** How long to wait before the next renewal, and how long this process may lead without it. */
  #nextRenewal(): { readonly delayMs: number; readonly limitMs: number } {
    const ageMs = this.#options.clock.monotonicMs() - this.#confirmedMs;
    // A slow response must not use up the time for the next request.
    const restOf = (periodMs: number) => Math.max(0, periodMs - ageMs);
    if (this.#reliesOnPatientLease)
      return { delayMs: restOf(patientLease.writePeriodMs), limitMs: patientLease.durationMs - patientLease.marginMs - ageMs };

    const leftMs = this.#leaseDurationMs - ageMs;
    if (!isLongLease(this.#observed))
      return { delayMs: this.#retryPeriodMs, limitMs: Math.min(this.#retryPeriodMs + this.#renewDeadlineMs, leftMs) };
    return { delayMs: this.#wantsPatientLease() ? 0 : restOf(longLease.readPeriodMs), limitMs: leftMs - longLease.marginMs };
  }

  /** @returns true after one renewal; false as soon as the signal aborts, even during a request, or the lease is lost */
  async #renewUntil(firstDelayMs: number, signal: AbortSignal): Promise<boolean> {
    const aborted = new Promise<false>((resolve) => signal.addEventListener('abort', () => resolve(false), { once: true }));
    let delayMs = firstDelayMs;
    do {
      await sleepUnlessAborted(this.#options.clock, delayMs, signal);
      delayMs = this.#retryPeriodMs;
      if (signal.aborted) return false;
      if (await Promise.race([this.#renewOnce(signal), aborted])) return true;
    } while (this.#isOurs(this.#observed));
    return false;
  }

  /**
   * Renews the lease once, and returns true on success. This usually takes one update and no read, because
   * others rarely write the lease.
   */
  async #renewOnce(signal: AbortSignal): Promise<boolean> {
    const last = this.#observed;
    if (last === undefined || !this.#isOurs(last) || this.#isReadEnough(last)) return this.#attempt(signal);
    try {
      await this.#update(last, signal);
      return true;
    } catch {
      // Read the lease before retrying: it may have changed, or the failed update may have been written.
      return signal.aborted ? false : this.#attempt(signal);
    }
  }

  async #release(): Promise<void> {
    const { lock, clock, log } = this.#options;
    const giveBack = async (signal: AbortSignal) => {
      const last = await lock.get(signal); // Read the lease again, because an aborted renewal may still have changed it.
      if (last === undefined || !this.#isOurs(last)) return;
      const renewTime = microTimestamp(clock.wallMs());
      await lock.update(last, { ...last.spec, holderIdentity: '', leaseDurationSeconds: 1, renewTime }, signal);
    };
    try {
      await withDeadline(clock, this.#retryPeriodMs, undefined, giveBack);
      log.info({ lease: lock.name }, 'released leadership');
    } catch (error) {
      log.warn({ lease: lock.name, err: error }, 'failed to release the lease; it will expire');
    }
  }

  #observe(lease: Persisted<Lease> | undefined): void {
    const known = this.#observed;
    if (lease !== undefined && lease.metadata.resourceVersion === known?.metadata.resourceVersion) return;
    this.#observed = lease;
    if (!equalJson(lease?.spec ?? {}, known?.spec ?? {})) this.#observedMs = this.#options.clock.monotonicMs();
    // This process's own writes also change the renew time.
    const wasShortened = isLongLease(known) && !isLongLease(lease) && lease?.spec?.renewTime === known?.spec?.renewTime;
    if (wasShortened && this.#isOurs(lease)) this.#hasRival = true;
    if (this.#canTake(lease) || isLongLease(lease)) this.#wake?.();
  }

  #isOurs(lease: Persisted<Lease> | undefined): boolean {
    return lease?.spec?.holderIdentity === this.#options.identity;
  }

  /**
   * Whether the lease is missing, released, expired since its last observed change, or already held
   * by this process after an attempt that timed out.
   */
  #canTake(lease: Persisted<Lease> | undefined): boolean {
    if ((lease?.spec?.holderIdentity ?? '') === '' || this.#isOurs(lease)) return true;
    return this.#expiresMs() <= this.#options.clock.monotonicMs();
  }

  #expiresMs(): number {
    if (this.#observed === undefined) return 0;
    const seconds = this.#observed.spec?.leaseDurationSeconds;
    return this.#observedMs + (seconds === undefined ? this.#leaseDurationMs : seconds * 1_000);
  }

  #spec(lease: Persisted<Lease> | undefined): NonNullable<Lease['spec']> {
    const now = microTimestamp(this.#options.clock.wallMs());
    const old = lease?.spec;
    const kept = lease !== undefined && this.#isOurs(lease);
    const leaseTransitions = (old?.leaseTransitions ?? 0) + (lease === undefined || kept ? 0 : 1);
    return {
      holderIdentity: this.#options.identity,
      leaseDurationSeconds: Math.ceil(this.#leaseDurationMs / 1_000),
      acquireTime: kept ? (old?.acquireTime ?? now) : now,
      renewTime: now,
      leaseTransitions,
    };
  }
}
