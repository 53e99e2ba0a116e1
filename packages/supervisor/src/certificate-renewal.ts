import type { Cancel, Clock, Logger } from '@flotilla/base';
import { renewalRetryMs } from './limits.js';

export interface RenewalDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** Between two looks. */
  readonly everyMs: number;
  /** Whether anything ends soon. */
  isDue(nowMs: number): boolean;
  /** Makes it anew; may fail, as when the cluster cannot be reached: it is tried again. */
  renew(): Promise<unknown>;
}

/** Keeps certificates from ending for as long as a cluster runs. Looks at once, and then again and again. */
export function keepCertificatesValid({ clock, log, everyMs, isDue, renew }: RenewalDeps): Cancel {
  let cancel: Cancel = () => {};
  let ended = false;
  const look = async () => {
    let delayMs = everyMs;
    try {
      if (isDue(clock.wallMs())) {
        await renew();
        log.info({}, 'certificates renewed');
      }
    } catch (error) {
      log.warn({ err: error }, 'failed to renew certificates; retrying');
      delayMs = Math.min(everyMs, renewalRetryMs);
    }
    if (!ended) cancel = clock.after(delayMs, () => void look());
  };
  void look();
  return () => {
    ended = true;
    cancel();
  };
}
