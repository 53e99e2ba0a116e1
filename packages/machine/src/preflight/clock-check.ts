import { clockDifferenceMsMax } from '../limits.js';
import type { Check } from './preflight.js';

/**
 * Certificates and tokens are good for a time: machines have to agree on what time it is.
 * @param nowMs what this machine's clock says
 * @param clusterMs what the cluster's says; undefined where it does not tell
 */
export function clockCheck(nowMs: number, clusterMs: number | undefined): Check {
  return {
    name: 'SystemClock',
    problem() {
      const aheadMs = clusterMs === undefined ? 0 : nowMs - clusterMs;
      if (Math.abs(aheadMs) <= clockDifferenceMsMax) return undefined;
      const side = aheadMs > 0 ? 'ahead of' : 'behind';
      return `the clock of this machine is ${durationText(Math.abs(aheadMs))} ${side} the cluster's (here it is ${new Date(nowMs).toISOString()}); synchronize it, for example with "timedatectl set-ntp true"`;
    },
  };
}

function durationText(ms: number): string {
  const minutes = Math.round(ms / 60_000);
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2_880 ? `${Math.round(minutes / 60)} h` : `${Math.round(minutes / 1_440)} days`;
}
