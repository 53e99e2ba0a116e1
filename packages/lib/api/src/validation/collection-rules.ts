import { duplicate, type FieldError } from '../errors/field-error.js';
import { repeated } from './repeated.js';
import { all, noErrors, optional, type Rule, type Rules } from './rules.js';

/** Rules for the entries of a map, and for a list as a whole (see `rules.ts`). */

type MapOf<V> = Readonly<Record<string, V | undefined>>;

export interface Entry<V> {
  readonly key: string;
  readonly value: V | undefined;
}

/** Applies rules to each entry of a map. `entryKey`, `entryValue` and `keyAtMap` select a part of the entry. */
export function eachEntry<M extends MapOf<unknown>>(...rules: Rules<Entry<NonNullable<M[string]>>>): Rule<M> {
  type Value = NonNullable<M[string]>;
  const rule = all<Entry<Value>>(...rules);
  return optional<M>((map, path) => {
    const errors: FieldError[] = [];
    // The cast is safe, because these are the values of an `M`.
    for (const [key, value] of Object.entries(map ?? {})) errors.push(...rule({ key, value: value as Value }, path));
    return errors;
  });
}

/** Applies rules to an entry's key, with the path `map[key]`. */
export function entryKey(...rules: Rules<string>): Rule<Entry<unknown>> {
  const rule = all<string>(...rules);
  return (entry, path) => rule(entry?.key, `${path}[${entry?.key}]`);
}

/** Applies rules to an entry's key, with the path of the map. */
export function keyAtMap(...rules: Rules<string>): Rule<Entry<unknown>> {
  const rule = all<string>(...rules);
  return (entry, path) => rule(entry?.key, path);
}

/** Applies rules to an entry's value, with the path `map[key]`. */
export function entryValue<V>(...rules: Rules<V>): Rule<Entry<V>> {
  const rule = all<V>(...rules);
  return (entry, path) => rule(entry?.value, `${path}[${entry?.key}]`);
}

/** Applies rules to the value of one key, such as an annotation, whether the map has it or not. */
export function valueAt(key: string, ...rules: Rules<string>): Rule<MapOf<string>> {
  const rule = all<string>(...rules);
  return (map, path, update) => rule(map?.[key], `${path}[${key}]`, update && { old: update.old?.[key] });
}

/** Applies rules to the list of a map's keys, for example to limit their number. */
export function mapKeys(...rules: Rules<readonly string[]>): Rule<object> {
  const rule = all<readonly string[]>(...rules);
  return (map, path) => rule(Object.keys(map ?? {}), path);
}

/**
 * Reports all items whose key an earlier item has too. Use `eachKeyed` to report a repeat among its item's other errors.
 * @param onRepeat applies to such an item; by default, it reports the key as a duplicate
 */
export function distinct<L extends readonly unknown[]>(
  keyOf: (item: NoInfer<L>[number]) => string,
  onRepeat?: Rule<NoInfer<L>[number]>,
): Rule<L> {
  return optional<L>((items, path) => {
    if (items === undefined || items.length < 2) return noErrors;
    const keys = items.map(keyOf);
    return [...repeated(keys)].flatMap((index) => {
      const at = `${path}[${index}]`;
      return onRepeat?.(items[index], at) ?? duplicate(at, keys[index]);
    });
  });
}
