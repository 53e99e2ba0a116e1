import { cloneJson, equalJson } from '@flotilla/api';
import type { AdmissionRequest, MutationPass } from '../admission.js';

/**
 * Tracks which of one plugin's webhooks or policies run again in the second pass of one request:
 * those with `reinvocationPolicy: IfNeeded` after whose call the object changed.
 */
export class Reinvocation {
  /** The webhooks or policies that allow reinvocation and were called since the last change. */
  readonly #eligible = new Set<string>();
  readonly #due = new Set<string>();
  #lastOutput: unknown;

  /** Detects changes that other plugins made since `endPass`. */
  beginPass({ object }: AdmissionRequest, pass: MutationPass): void {
    if (pass.number === 1 && !equalJson(this.#lastOutput, object)) this.changed(pass);
  }

  endPass({ object }: AdmissionRequest): void {
    this.#lastOutput = cloneJson(object);
  }

  isDue(id: string, pass: MutationPass): boolean {
    return pass.number === 0 || this.#due.has(id);
  }

  invoked(id: string, reinvocationPolicy: string | undefined): void {
    if (reinvocationPolicy === 'IfNeeded') this.#eligible.add(id);
  }

  /**
   * Records a mutation: requests a second pass, which reinvokes the `IfNeeded` webhooks or policies
   * called so far.
   */
  changed(pass: MutationPass): void {
    for (const id of this.#eligible) this.#due.add(id);
    this.#eligible.clear();
    pass.requireAnother();
  }
}
