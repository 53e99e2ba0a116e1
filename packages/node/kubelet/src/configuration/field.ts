import { isRecord, parseGoDuration, quantityValue, type Taint } from '@flotilla/api';
import { ConfigNode } from '@flotilla/config/config-node';

/** A configuration field that the kubelet implements. */
export class Field<T> {
  /** The default value, as it would be written in a `KubeletConfiguration` file. */
  readonly byDefault: unknown;
  /** Whether a value selects the default, as Go's zero values in generated files do. */
  readonly isUnset: (value: unknown) => boolean;
  /** @throws ConfigError that explains why the value is invalid */
  readonly read: (node: ConfigNode, name: string) => T;

  constructor(byDefault: unknown, read: Field<T>['read'], isUnset: (value: unknown) => boolean = () => false) {
    this.byDefault = byDefault;
    this.read = read;
    this.isUnset = isUnset;
  }

  readDefault(): T {
    return this.read(new ConfigNode({ value: this.byDefault }), 'value');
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

const isEmpty = (value: unknown) => value === '';

export function text(byDefault: string): Field<string> {
  return new Field(byDefault, (node, name) => node.text(name) ?? byDefault, isEmpty);
}

/** A string field where the empty string is a value, rather than unset. */
export function plainText(byDefault: string): Field<string> {
  return new Field(byDefault, text(byDefault).read);
}

/** One of several strings. The first is the default. */
export function oneOf<const T extends string>(...values: readonly T[]): Field<T> {
  return new Field(values[0], (node, name) => node.oneOf(name, values), isEmpty);
}

/** A duration field, parsed to milliseconds. */
export function duration(byDefault: string): Field<number> {
  const read = (node: ConfigNode, name: string) => {
    const ms = node.parsed(name, parseGoDuration);
    if (ms < 0) throw node.problem(`${name}: must not be negative`);
    return ms;
  };
  return new Field(byDefault, read, (value) => value === '' || (typeof value === 'string' && /^0([a-zµ]+)?$/.test(value)));
}

export function integer(byDefault: number, bounds: { readonly min: number; readonly max?: number; readonly zero?: 'unset' }) {
  const { min, max = 2 ** 31 - 1, zero } = bounds;
  const isUnset = (value: unknown) => value === 0 && zero === 'unset';
  return new Field(byDefault, (node, name) => node.integer(name, min, max) ?? byDefault, isUnset);
}

export function boolean(byDefault: boolean): Field<boolean> {
  return new Field(byDefault, (node, name) => node.flag(name) ?? byDefault);
}

/** A quantity field, parsed to bytes. */
export function bytes(byDefault: string): Field<number> {
  return new Field(byDefault, (node, name) => node.parsed(name, quantityValue), isEmpty);
}

export function texts(byDefault: readonly string[] = []): Field<readonly string[]> {
  return new Field(byDefault, (node, name) => node.texts(name));
}

export function textMap(byDefault: Readonly<Record<string, string>> = {}): Field<Readonly<Record<string, string>>> {
  return new Field(byDefault, (node, name) => {
    const map = node.section(name);
    return Object.fromEntries(map.names().map((key) => [key, map.text(key) ?? map.missing(key)]));
  });
}

/** A mapping that is validated by the code that uses it. Undefined if unset. */
export function rawMapping(): Field<Readonly<Record<string, unknown>> | undefined> {
  return new Field(undefined, (node, name) => node.mapping(name));
}

export function taints(): Field<readonly Taint[]> {
  return new Field([], (node, name) =>
    node.nodes(name).map((taint) => {
      const key = taint.tolerateUnknown().text('key') ?? taint.missing('key');
      const value = taint.text('value');
      taint.raw('timeAdded'); // Generated files have it as null; `configuration-problems.ts` rejects a value.
      // The cast is safe, because the API server validates the effect.
      const effect = (taint.text('effect') ?? taint.missing('effect')) as Taint['effect'];
      return { key, effect, ...(value && { value }) };
    }),
  );
}

export interface PriorityGrace {
  readonly priority: number;
  readonly shutdownGracePeriodSeconds: number;
}

export function graceByPriority(): Field<readonly PriorityGrace[]> {
  return new Field([], (node, name) =>
    node.list(name).map((item, i) => {
      // An item that is not a mapping counts as an empty one.
      const entry = new ConfigNode(isRecord(item) ? item : {}, {}, `${name}[${i}]`);
      return {
        priority: entry.integer('priority') ?? 0,
        shutdownGracePeriodSeconds: entry.integer('shutdownGracePeriodSeconds') ?? 0,
      };
    }),
  );
}
