import type { KubernetesObject, Persisted } from '@flotilla/api';
import type { Logger } from '@flotilla/base';

/** Why an object, or a part of it, is not in effect on this node. */
export interface Warning {
  readonly object: KubernetesObject;
  readonly reason: string;
  readonly message: string;
}

/** Emits a Warning event. */
export type EmitWarning = (object: Persisted, reason: string, message: string) => void;

/** Logs and emits each warning once, and again only if it went away in between. */
export class WarningReporter {
  readonly #emit: EmitWarning;
  readonly #log: Logger;
  #current: ReadonlySet<string> = new Set();

  constructor(emit: EmitWarning, log: Logger) {
    this.#emit = emit;
    this.#log = log;
  }

  /** @param warnings all current warnings */
  report(warnings: readonly Warning[]): void {
    const next = new Set<string>();
    for (const { object, reason, message } of warnings) {
      const { namespace, name, uid } = object.metadata;
      const key = JSON.stringify([namespace, name, uid, reason, message]);
      if (!this.#current.has(key) && !next.has(key)) {
        this.#log.warn({ kind: object.kind, namespace, name, reason }, message);
        // The cast is safe, because warnings refer only to stored objects that came from informers.
        this.#emit(object as Persisted, reason, message);
      }
      next.add(key);
    }
    this.#current = next;
  }
}
