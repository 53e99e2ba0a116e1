import { ValueList, ValueMap } from './collections.js';
import { CelOptional, isList, isMap, isObject, type Value } from './values.js';

/** The functions that visit the elements of their arguments at any depth, but are charged only for the outermost ones. */
export const deepFunctions: ReadonlySet<string> = new Set(
  '_==_ _!=_ _+_ @in distinct format indexOf lastIndexOf sets.contains sets.equivalent sets.intersects'.split(' '),
);

/** Up to this many nested elements are free, so that ordinary expressions cost what they do in Kubernetes. */
const freeElements = 10_000;

const counts = new WeakMap<object, number>();

/**
 * The cost of visiting the elements within the elements of a value that an expression has built. Such values share
 * their parts, so each `.map(x, [x, x])` doubles that work at a constant cost.
 */
export function nestedCost(value: Value): number {
  const own = isList(value) || isMap(value) ? value.size : 0;
  return Math.max(0, elementsIn(value) - own - freeElements);
}

/** Counts an element as often as it occurs. Of a list or map from a request, only the outermost elements count. */
function elementsIn(value: Value): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (value instanceof CelOptional) return elementsIn(value.value ?? null);
  if (isObject(value)) return elementsIn(value.fields ?? null);
  if (!(value instanceof ValueList || value instanceof ValueMap)) return isList(value) || isMap(value) ? value.size : 0;

  let count = counts.get(value);
  if (count === undefined) {
    count = value.size;
    if (value instanceof ValueList) for (const item of value) count += elementsIn(item);
    else for (const key of value.keys()) count += elementsIn(value.get(key) ?? null);
    counts.set(value, count);
  }
  return count;
}
