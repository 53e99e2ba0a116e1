import type { ValueKind } from './passed-values.js';

const hourMs = 3_600_000;

/** What a mutant passes on in place of a value. A value of an unexpected type stays as it is. */
export function wrongValue(kind: ValueKind, value: unknown): unknown {
  if (typeof value === 'boolean') return !value;
  if (kind === 'flag') return value ?? true;
  if (typeof value === 'number') return value === 0 ? hourMs : 0;
  if (typeof value !== 'string') return value;
  return kind === 'time' ? '2000-01-01T00:00:00Z' : `${value}-other`;
}
