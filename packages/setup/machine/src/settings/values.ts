import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '@flotilla/api';
import { type Assignment, isCopiedFile } from '@flotilla/cluster';

/** Settings by their keys. A key is a path with dots, such as `kubelet.maxPods`; a dot within a name has a backslash before it. */
export type Values = Readonly<Record<string, unknown>>;

/** The settings that have a value even when nobody has set them. */
export const defaultValues: Values = {
  certSANs: [],
  disabledAddons: [],
  loadBalancerAddresses: [],
  nodeLoadBalancer: false,
  schedulable: false,
  criSocket: 'auto',
};

/** The settings that only one machine can have. */
export const machineKeys: readonly string[] = ['schedulable', 'externalIP', 'criSocket'];
const workerSections = [
  'kubelet',
  'kubeletArgs',
  'proxy',
  'disabledAddons',
  'nodeLoadBalancer',
  'loadBalancerAddresses',
  'metricsClientCidrs',
  'externalEtcdEndpoints',
  'externalIP',
  'criSocket',
];

export const pathOf = (key: string): readonly string[] => key.split(/(?<!\\)\./).map((name) => name.replaceAll('\\.', '.'));
export const keyOf = (...path: readonly string[]): string => path.map((name) => name.replaceAll('.', '\\.')).join('.');
export const sectionOf = (key: string): string => pathOf(key)[0] ?? '';

export function appliesTo(key: string, { controlPlane }: { readonly controlPlane: boolean }): boolean {
  return controlPlane || workerSections.includes(sectionOf(key));
}

/** Whether a key is `name` or lies below it. A user need not escape the dots in `name`. */
export function isWithin(key: string, name: string): boolean {
  return `${pathOf(key).join('.')}.`.startsWith(`${pathOf(name).join('.')}.`);
}

/** Whether two names are equal but for the escapes of their dots. */
export function isSameName(a: string, b: string): boolean {
  return pathOf(a).join('.') === pathOf(b).join('.');
}

export function withoutContent(value: unknown): unknown {
  return isCopiedFile(value) ? { path: value.path, id: value.id } : value;
}

export function isSameValue(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(withoutContent(a), withoutContent(b));
}

export function assignmentsOf(values: Values): readonly Assignment[] {
  return Object.entries(values).flatMap(([key, value]) => (value === undefined ? [] : { key, value }));
}

export function assign(values: Values, assignments: readonly Assignment[]): Values {
  const result = new Map(Object.entries(values));
  for (const { key, value } of assignments) {
    if (value === undefined) result.delete(key);
    else result.set(key, value);
  }
  return Object.fromEntries(result);
}

/** The assignments that turn `from` into `to`. */
export function difference(from: Values, to: Values): readonly Assignment[] {
  return Object.keys({ ...from, ...to })
    .filter((key) => !isSameValue(from[key], to[key]))
    .map((key) => ({ key, value: to[key] }));
}

/** One assignment for each leaf. A list is one value, and so is an empty map. */
export function flatten(path: readonly string[], fields: Values): readonly Assignment[] {
  return Object.entries(fields).flatMap(([name, value]) =>
    isRecord(value) && Object.keys(value).length > 0 ? flatten([...path, name], value) : { key: keyOf(...path, name), value },
  );
}

/** The reverse of `flatten`. */
export function nest(values: Values): Values {
  const put = (parent: unknown, [name, ...rest]: readonly string[], value: unknown): unknown => {
    if (name === undefined) return value;
    const fields = isRecord(parent) ? parent : {};
    return { ...fields, [name]: put(fields[name], rest, value) };
  };
  let nested: unknown = {};
  // Sorting puts an empty map before the fields that were added to it later.
  for (const key of Object.keys(values).sort()) nested = put(nested, pathOf(key), values[key]);
  return isRecord(nested) ? nested : {};
}

/** A value within a sentence. Part of it may come from a Node's annotation, so control characters are escaped. */
export function valueText(value: unknown): string {
  if (value === undefined) return 'not set';
  if (isCopiedFile(value)) return `a copy of ${valueText(value.path)}`;
  return typeof value === 'string' && /^[!-~]+$/.test(value) ? value : JSON.stringify(value);
}
