/**
 * Kubernetes' cost limits: for one evaluation, for all evaluations on one object, and for all match
 * conditions of one webhook.
 */
export const perCallCostMax = 1_000_000;
export const runtimeCostBudget = 10_000_000;
export const matchConditionsCostBudget = 2_500_000;

/** The base costs, as in cel-go, of a field selection, a function call, and creating a list, map or struct. */
export const selectCost = 1;
export const callCost = 1;
export const listCost = 10;
export const mapCost = 30;
export const structCost = 40;
/** The cost factors per character of a traversed string and per character of a regex pattern. */
export const traversalFactor = 0.1;
export const matchFactor = 0.25;

/** An evaluation exceeded its cost limit. Unlike `CelError`, no operator can suppress it. */
export class CelCostError extends Error {
  override readonly name = 'CelCostError';

  constructor() {
    super('operation cancelled: actual cost limit exceeded');
  }
}

/** Throws before a function runs if its cost alone exceeds the limit, because calls are charged only after they return. */
export function checkCostLimit(cost: number): void {
  if (cost > perCallCostMax) throw new CelCostError();
}

/** Tracks the runtime cost of one evaluation. */
export class CostMeter {
  #spent = 0;
  readonly #limit: number;

  constructor(limit: number = perCallCostMax) {
    this.#limit = limit;
  }

  get spent(): number {
    return this.#spent;
  }

  /** @throws CelCostError */
  charge(units: number): void {
    this.#spent += units;
    if (this.#spent > this.#limit) throw new CelCostError();
  }
}

/** A cost budget shared by several evaluations. */
export class CostBudget {
  #left: number;

  constructor(units: number) {
    this.#left = units;
  }

  get exhausted(): boolean {
    return this.#left < 0;
  }

  spend(units: number): void {
    this.#left -= units;
  }
}

/** The cost of traversing a string once. */
export function traversalCost(characters: number): number {
  return Math.ceil(characters * traversalFactor);
}

/** The cost of a regex match, which is proportional to both the text and the pattern length. */
export function matchCost(textLength: number, patternLength: number): number {
  return Math.ceil((1 + textLength) * traversalFactor) * Math.ceil(patternLength * matchFactor);
}
