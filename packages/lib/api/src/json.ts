/** Returns a deep copy of `value`, omitting undefined properties. */
export function cloneJson<T>(value: T): Mutable<T> {
  return copy(value) as Mutable<T>; // The cast is safe, because a copy has the shape of its original.
}

/** Removes `readonly` recursively. */
export type Mutable<T> = T extends readonly (infer Item)[]
  ? Mutable<Item>[]
  : T extends object
    ? { -readonly [K in keyof T]: Mutable<T[K]> }
    : T;

function copy(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copy);
  if (!isRecord(value)) return value;
  const result: Record<string, unknown> = {};
  for (const key in value) {
    const member = value[key];
    if (member !== undefined) setOwnProperty(result, key, copy(member));
  }
  return result;
}

/** Returns a deep copy without null properties. Null list items stay. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).filter(([, member]) => member !== null && member !== undefined);
  return Object.fromEntries(entries.map(([name, member]) => [name, withoutNulls(member)]));
}

/**
 * Deep equality of JSON values, ignoring key order.
 * @param onPair is called before each pair of values is compared, and may throw to bound the work
 */
export function equalJson(a: unknown, b: unknown, onPair?: (a: unknown, b: unknown) => void): boolean {
  onPair?.(a, b);
  if (a === b) return true;
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((item, i) => equalJson(item, b[i], onPair));
  if (!isRecord(a) || !isRecord(b) || Array.isArray(b)) return false;
  let unmatched = 0;
  for (const key in a) {
    if (a[key] === undefined) continue;
    if (!Object.hasOwn(b, key) || !equalJson(a[key], b[key], onPair)) return false;
    unmatched--;
  }
  for (const key in b) if (b[key] !== undefined) unmatched++;
  return unmatched === 0;
}

/** Returns a copy with all keys sorted, so that equal values serialize identically. */
export function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([name, member]) => [name, withSortedKeys(member)]));
}

/**
 * Like `equalJson`, but an empty list equals an absent one: Go omits both, and Kubernetes treats
 * them as equal.
 */
export function equalIgnoringEmptyLists(a: unknown, b: unknown): boolean {
  return equalJson(a, b) || sameItems(a, b); // Try `equalJson` first, because it is faster and usually succeeds.
}

function sameItems(a: unknown, b: unknown): boolean {
  if (isNoItem(a) || isNoItem(b)) return isNoItem(a) && isNoItem(b);
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, i) => sameItems(item, b[i]));
  }
  if (!isRecord(a) || !isRecord(b)) return a === b;
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  const own = (record: Record<string, unknown>, name: string) => (Object.hasOwn(record, name) ? record[name] : undefined);
  return [...names].every((name) => sameItems(own(a, name), own(b, name)));
}

function isNoItem(value: unknown): boolean {
  return value === undefined || (Array.isArray(value) && value.length === 0);
}

/** Parses JSON. On failure, returns an approximation of the error message of Go's decoder. */
export function readJson(text: string): { readonly value?: unknown; readonly problem?: string } {
  if (text.trim() === '') return { problem: 'unexpected end of JSON input' };
  try {
    return { value: JSON.parse(text) };
  } catch {
    // Return a fixed message, because V8's own differs between versions.
    return { problem: 'invalid character in JSON' };
  }
}

/** Whether the value is a JSON object, which excludes null and arrays. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Whether the value is a `number` or a `bigint`. `parseJson` uses `bigint` for integers that JavaScript would round. */
export function isNumber(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}

/** Returns the name that Go's JSON decoder uses for the value's type. */
export function jsonTypeName(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return 'array';
  if (isNumber(value)) return 'number';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

/**
 * Sets an own property. Plain assignment would call the `__proto__` setter, and keys such as label
 * names come from users.
 */
export function setOwnProperty(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__') Object.defineProperty(target, key, { value, writable: true, enumerable: true, configurable: true });
  else target[key] = value;
}
