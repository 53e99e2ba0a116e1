/** The key of one plugin's data in `CycleState`; compared by identity. */
export interface StateKey<T> {
  readonly name: string;
  /** Never set: ties the key to the type of its data. */
  readonly type?: T;
}

export function stateKey<T>(name: string): StateKey<T> {
  return { name };
}

/** Data that plugins compute once per scheduling cycle and read at later extension points. */
export class CycleState {
  readonly #data = new Map<StateKey<unknown>, unknown>();

  write<T>(key: StateKey<T>, value: T): void {
    this.#data.set(key, value);
  }

  read<T>(key: StateKey<T>): T | undefined {
    return this.#data.get(key) as T | undefined; // The cast is safe, because `write` stores only values of the key's type.
  }
}
