import { isRecord, parseGoDuration, quantityValue, type Taint } from '@flotilla/api';

/** A configuration field that the kubelet implements. */
export class Field<T> {
  /** The default value, as it would be written in a `KubeletConfiguration` file. */
  readonly byDefault: unknown;
  /** Whether a value selects the default, as Go's zero values in generated files do. */
  readonly isUnset: (value: unknown) => boolean;
  /** @throws Error that explains why the value is invalid */
  readonly read: (value: unknown) => T;

  constructor(byDefault: unknown, read: (value: unknown) => T, isUnset: (value: unknown) => boolean = () => false) {
    this.byDefault = byDefault;
    this.read = read;
    this.isUnset = isUnset;
  }
}

/** A field of Kubernetes' kubelet that is accepted but ignored. */
export class NoEffect {
  /** The value that matches Flotilla's fixed behavior. Setting it causes no warning. */
  readonly always: unknown;

  constructor(always: unknown) {
    this.always = always;
  }
}

export function noEffect(always?: unknown): NoEffect {
  return new NoEffect(always);
}

export function text(byDefault: string): Field<string> {
  return new Field(byDefault, readText, (value) => value === '');
}

/** A string field where the empty string is a value, rather than unset. */
export function plainText(byDefault: string): Field<string> {
  return new Field(byDefault, readText);
}

/** One of several strings. The first is the default. */
export function oneOf<const T extends string>(...values: readonly T[]): Field<T> {
  const read = (value: unknown) => {
    const found = values.find((one) => one === value);
    if (found === undefined) throw new RangeError(`${JSON.stringify(value)} is not one of ${values.join(', ')}`);
    return found;
  };
  return new Field(values[0], read, (value) => value === '');
}

/** A duration field, parsed to milliseconds. */
export function duration(byDefault: string): Field<number> {
  const read = (value: unknown) => {
    const ms = parseGoDuration(readText(value));
    if (ms < 0) throw new RangeError('must not be negative');
    return ms;
  };
  return new Field(byDefault, read, (value) => value === '' || (typeof value === 'string' && /^0([a-zµ]+)?$/.test(value)));
}

export function integer(byDefault: number, bounds: { readonly min: number; readonly max?: number; readonly zero?: 'unset' }) {
  const { min, max = 2 ** 31 - 1, zero } = bounds;
  const read = (value: unknown) => {
    if (!Number.isInteger(value)) throw new RangeError(`${JSON.stringify(value)} is not an integer`);
    const number = value as number; // The cast is safe, because the value was validated above.
    if (number < min || number > max) throw new RangeError(`${number} must be between ${min} and ${max}, inclusive`);
    return number;
  };
  return new Field(byDefault, read, (value) => value === 0 && zero === 'unset');
}

export function boolean(byDefault: boolean): Field<boolean> {
  return new Field(byDefault, (value) => {
    if (typeof value !== 'boolean') throw new TypeError('want true or false');
    return value;
  });
}

/** A quantity field, parsed to bytes. */
export function bytes(byDefault: string): Field<number> {
  return new Field(
    byDefault,
    (value) => quantityValue(readText(value)),
    (value) => value === '',
  );
}

export function texts(byDefault: readonly string[] = []): Field<readonly string[]> {
  return new Field(byDefault, (value) => {
    if (!Array.isArray(value)) throw new TypeError('want a list');
    return value.map(readText);
  });
}

export function textMap(byDefault: Readonly<Record<string, string>> = {}): Field<Readonly<Record<string, string>>> {
  return new Field(byDefault, (value) => {
    if (!isRecord(value)) throw new TypeError('want a mapping');
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, readText(one)]));
  });
}

/** A mapping that is validated by the code that uses it. Undefined if unset. */
export function rawMapping(): Field<Readonly<Record<string, unknown>> | undefined> {
  return new Field<Readonly<Record<string, unknown>> | undefined>(undefined, (value) => {
    if (value !== undefined && !isRecord(value)) throw new TypeError('want a mapping');
    return value;
  });
}

export function taints(): Field<readonly Taint[]> {
  return new Field([], (value) => {
    if (!Array.isArray(value)) throw new TypeError('want a list');
    return value.map((taint: unknown) => {
      const { key, value: of = '', effect } = isRecord(taint) ? taint : {};
      if (typeof key !== 'string' || typeof of !== 'string' || typeof effect !== 'string')
        throw new TypeError('each taint needs a key and an effect');
      // The cast is safe, because the API server validates the effect.
      return { key, effect: effect as Taint['effect'], ...(of !== '' && { value: of }) };
    });
  });
}

export interface PriorityGrace {
  readonly priority: number;
  readonly shutdownGracePeriodSeconds: number;
}

export function graceByPriority(): Field<readonly PriorityGrace[]> {
  return new Field([], (value) => {
    if (!Array.isArray(value)) throw new TypeError('want a list');
    return value.map((entry: unknown) => {
      const { priority = 0, shutdownGracePeriodSeconds = 0 } = isRecord(entry) ? entry : {};
      if (!Number.isInteger(priority) || !Number.isInteger(shutdownGracePeriodSeconds))
        throw new TypeError('want a priority and shutdownGracePeriodSeconds');
      // The cast is safe, because both fields were validated above.
      return { priority, shutdownGracePeriodSeconds } as PriorityGrace;
    });
  });
}

function readText(value: unknown): string {
  if (typeof value !== 'string') throw new TypeError(`${JSON.stringify(value)} is not a string`);
  return value;
}
