/** An object in Kubernetes' protobuf envelope. */
export interface Enveloped {
  readonly bytes: Buffer;
  /** The offset of the object's length, which its fields follow. From there on, the bytes are also a list's item. */
  readonly itemStart: number;
}

class Generation {
  bytes = 0;
  readonly byForm = new Map<string, WeakMap<object, Enveloped>>();
}

/**
 * The protobuf encodings of objects that clients have asked for. An entry is freed with its object, or when it has not been used
 * while half of the capacity was filled with others.
 */
export class EnvelopeCache {
  readonly #bytesMax: number;
  #recent = new Generation();
  #older = new Generation();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** An upper bound of the cached bytes: entries that were freed with their objects still count. */
  get bytes(): number {
    return this.#recent.bytes + this.#older.bytes;
  }

  /** @param form distinguishes the encodings of one object, such as the whole object and its metadata */
  get(object: object, form: string): Enveloped | undefined {
    const recent = this.#recent.byForm.get(form)?.get(object);
    if (recent !== undefined) return recent;
    const older = this.#older.byForm.get(form)?.get(object);
    if (older !== undefined) this.set(object, form, older);
    return older;
  }

  set(object: object, form: string, enveloped: Enveloped): void {
    const { length } = enveloped.bytes;
    if (length > this.#bytesMax / 2) return;
    if (this.#recent.bytes + length > this.#bytesMax / 2) [this.#older, this.#recent] = [this.#recent, new Generation()];
    const { byForm } = this.#recent;
    const entries = byForm.get(form) ?? new WeakMap<object, Enveloped>();
    byForm.set(form, entries.set(object, enveloped));
    this.#recent.bytes += length;
  }
}
