import type { Node, Persisted } from '@flotilla/api';
import type { Clock, Logger } from '@flotilla/base';
import type { EventRecorder } from '@flotilla/controller-kit';
import type { RunCommand } from '../command.js';
import { notEnforcedRepeatMs } from '../limits.js';
import { podCidrs } from '../plan/plan-routes.js';
import { type ClusterRanges, findOverlaps } from '../routes/cidr-overlap.js';

interface OverlapDeps {
  readonly run: RunCommand;
  readonly clock: Clock;
  readonly log: Logger;
  readonly recorder: Pick<EventRecorder, 'warning' | 'normal'>;
  /** Called with the overlapping networks when they change. */
  onChanged(networks: readonly string[]): void;
}

/** Reports the networks of the host that overlap the cluster's ranges, such as a VPN or Docker network that appears later. */
export class OverlapMonitor {
  readonly #ranges: Omit<ClusterRanges, 'own'>;
  readonly #deps: OverlapDeps;
  #cause: string | undefined;
  #reported: { readonly cause: string; readonly atMs: number } | undefined;

  constructor(ranges: Omit<ClusterRanges, 'own'>, deps: OverlapDeps) {
    this.#ranges = ranges;
    this.#deps = deps;
  }

  get cause(): string | undefined {
    return this.#cause;
  }

  /** @throws CommandError */
  async sync(node: Persisted<Node> | undefined): Promise<void> {
    const { run, clock, log, recorder, onChanged } = this.#deps;
    const overlaps = await findOverlaps({ ...this.#ranges, own: podCidrs(node) }, run);
    const cause = overlaps.map(({ text }) => text).join('; ') || undefined;
    if (cause !== this.#cause) {
      if (cause !== undefined) log.warn({}, `${cause}; give that network other addresses`);
      onChanged(overlaps.map(({ network }) => network));
    }
    this.#cause = cause;
    const reported = this.#reported;
    const isDue = reported !== undefined && clock.monotonicMs() - reported.atMs >= notEnforcedRepeatMs;
    if (node === undefined || (cause === reported?.cause && !isDue)) return;
    if (cause === undefined)
      recorder.normal(node, 'NetworkOverlapResolved', "no network of the host overlaps the cluster's CIDRs");
    else recorder.warning(node, 'NetworkOverlap', cause);
    this.#reported = cause === undefined ? undefined : { cause, atMs: clock.monotonicMs() };
  }
}
