import type { ContainerImage } from '@flotilla/api';
import type { Clock } from '@flotilla/base';
import type { ContainerRuntime, Image } from '@flotilla/runtimes';
import { nodeImageNamesMax, nodeImagesMs } from '../limits.js';

/** The images that a node tells of, so that the scheduler sends pods where theirs are: the largest save the most. @param max -1 for all */
function toldImages(images: readonly Image[], max: number): readonly ContainerImage[] {
  const told = [...images]
    .sort((a, b) => b.sizeBytes - a.sizeBytes || (a.ref < b.ref ? -1 : 1))
    .map(({ names, sizeBytes }) => ({ names: names.slice(0, nodeImageNamesMax), sizeBytes }));
  return max === -1 ? told : told.slice(0, max);
}

/** Asks the runtime now and then: the node's status is computed more often than images come and go. */
export class NodeImages {
  readonly #runtime: Pick<ContainerRuntime, 'listImages'>;
  readonly #max: number;
  readonly #clock: Clock;
  #images: readonly ContainerImage[] = [];
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Pick<ContainerRuntime, 'listImages'>, max: number, clock: Clock) {
    this.#runtime = runtime;
    this.#max = max;
    this.#clock = clock;
  }

  /** As the runtime last said. It is asked anew behind the scenes: one that hangs must not keep the node from saying so. */
  list(): readonly ContainerImage[] {
    const nowMs = this.#clock.monotonicMs();
    if (this.#max !== 0 && nowMs - this.#askedAtMs >= nodeImagesMs) {
      this.#askedAtMs = nowMs;
      void this.#ask();
    }
    return this.#images;
  }

  async #ask(): Promise<void> {
    try {
      this.#images = toldImages(await this.#runtime.listImages(), this.#max);
    } catch {
      // a runtime that is down has not lost them
    }
  }
}
