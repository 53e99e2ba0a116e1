import type { Node, Persisted } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { EventRecorder } from '@flotilla/controller-kit';
import { oversizedFileRepeatMs } from '../limits.js';

/** Reports files that are too large for a static pod in an event of the Node, which `flotilla why` reads. */
export class OversizedFiles {
  readonly #recorder: Pick<EventRecorder, 'warning' | 'normal'>;
  readonly #clock: Clock;
  #reported: { readonly problem: string; readonly atMs: number } | undefined;

  constructor(recorder: Pick<EventRecorder, 'warning' | 'normal'>, clock: Clock) {
    this.#recorder = recorder;
    this.#clock = clock;
  }

  /** @param problem that of the first such file, or undefined if there is none */
  report(node: Persisted<Node> | undefined, problem: string | undefined): void {
    const atMs = this.#clock.monotonicMs();
    const isDue = this.#reported !== undefined && atMs - this.#reported.atMs >= oversizedFileRepeatMs;
    if (node === undefined || (problem === this.#reported?.problem && !isDue)) return;

    if (problem === undefined) this.#recorder.normal(node, 'StaticPodTooLargeResolved', 'No static pod file is too large');
    else this.#recorder.warning(node, 'StaticPodTooLarge', problem);
    this.#reported = problem === undefined ? undefined : { problem, atMs };
  }
}
