import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pod } from '@flotilla/api';
import { ignoreCodes } from '@flotilla/base';
import type { ContainerRuntime } from '@flotilla/runtimes';
import { readUnlessMissing } from '@flotilla/system';

/**
 * The images of evicted pods that have a claim. They stay while the disk is full, also across a restart of the kubelet: the owner's
 * console needs them to delete the claim's data, and there is no room to fetch them again.
 */
export class EvictedImages {
  readonly #file: string;
  readonly #runtime: Pick<ContainerRuntime, 'imageStatus'>;
  #ids: Set<string>;

  constructor(rootDir: string, runtime: Pick<ContainerRuntime, 'imageStatus'>) {
    this.#file = join(rootDir, 'evicted-images');
    this.#runtime = runtime;
    this.#ids = new Set(readUnlessMissing(this.#file).split('\n').filter(Boolean));
  }

  async add({ spec }: Pod): Promise<void> {
    if (!spec.volumes?.some((volume) => volume.persistentVolumeClaim !== undefined)) return;
    for (const { image = '' } of [...(spec.initContainers ?? []), ...spec.containers]) {
      const id = (await this.#runtime.imageStatus({ image, command: [] }))?.id;
      if (id !== undefined) this.#ids.add(id);
    }
    await writeFile(this.#file, [...this.#ids].join('\n')).catch(ignoreCodes('ENOSPC', 'EDQUOT'));
  }

  /** @returns the IDs of the images to keep. Once the pressure has ended, it forgets them. */
  async kept(hasDiskPressure: boolean): Promise<ReadonlySet<string>> {
    if (hasDiskPressure || this.#ids.size === 0) return this.#ids;
    this.#ids = new Set();
    await rm(this.#file, { force: true });
    return this.#ids;
  }
}
