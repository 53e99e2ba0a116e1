export class BudgetExhausted extends Error {
  override readonly name = 'BudgetExhausted';
}

/** Bounds the work of an allocation, which is NP-hard. It counts steps rather than time, so that results are repeatable. */
export class Budget {
  readonly #limit: number;
  #spent = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get spent(): number {
    return this.#spent;
  }

  /** @throws BudgetExhausted */
  spend(steps: number): void {
    this.#spent += steps;
    if (this.#spent > this.#limit) throw new BudgetExhausted();
  }
}
