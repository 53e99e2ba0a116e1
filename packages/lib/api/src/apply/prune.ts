import { abandonedFields } from './abandoned-fields.js';
import type { ApplySchema } from './apply-schema.js';
import { difference, type FieldSet, intersection, isEmptySet, union, unionOf } from './field-set.js';
import { appliedFields } from './fields-of.js';
import type { Manager } from './managers.js';
import { withNamedFields } from './named-fields.js';
import type { OtherVersion, Ownership } from './ownership.js';
import { removeFields } from './remove-fields.js';

/**
 * Removes the fields that the applier applied before and now omits, unless another manager owns
 * them.
 * @param last the applier's previous entry
 * @param managers all managers, including the applier with its new field set
 */
export function prune(ownership: Ownership, merged: unknown, last: Manager | undefined, managers: readonly Manager[]): unknown {
  if (last === undefined || isEmptySet(last.fields)) return merged;
  const needsNoConversion = ({ apiVersion }: Manager) =>
    apiVersion === ownership.apiVersion || ownership.version(apiVersion)?.hasSamePaths === true;
  if (managers.every(needsNoConversion) && needsNoConversion(last)) {
    const owners = managers.map(({ fields }) => fields);
    return removeFields(ownership.schema, merged, abandonedFields(ownership.schema, merged, last.fields, owners));
  }
  const then = versionOf(ownership, last.apiVersion);
  if (then === undefined) return merged;
  const before = then.from(merged);
  const without = removeFields(then.schema, before, withNamedFields(then.schema, last.fields));
  const owned = addBackOwned(ownership, then, before, without, last.apiVersion, managers);
  return then.back(addBackUnowned(then.schema, before, owned, last.fields));
}

function versionOf(ownership: Ownership, apiVersion: string): OtherVersion | undefined {
  const same = (object: unknown) => object;
  if (apiVersion === ownership.apiVersion) return { schema: ownership.schema, from: same, back: same };
  return ownership.version(apiVersion);
}

/**
 * Restores the pruned fields that a field manager still owns: first those recorded in `apiVersion`, then
 * those recorded in other API versions.
 */
function addBackOwned(
  ownership: Ownership,
  then: OtherVersion,
  merged: unknown,
  pruned: unknown,
  apiVersion: string,
  managers: readonly Manager[],
): unknown {
  const byVersion = new Map<string, FieldSet[]>([[apiVersion, []]]);
  for (const { apiVersion, fields } of managers) {
    const sets = byVersion.get(apiVersion);
    if (sets === undefined) byVersion.set(apiVersion, [fields]);
    else sets.push(fields);
  }
  let result = pruned;
  for (const [version, sets] of byVersion) {
    const owned = unionOf(sets);
    if (version === apiVersion) {
      result = keep(then.schema, merged, result, owned);
      continue;
    }
    const other = versionOf(ownership, version);
    if (other === undefined) continue;
    const seen = (object: unknown) => other.from(then.back(object));
    result = then.from(other.back(keep(other.schema, seen(merged), seen(result), owned)));
  }
  return result;
}

/** Returns `merged` without the fields that are neither in `pruned` nor in `owned`. */
function keep(schema: ApplySchema, merged: unknown, pruned: unknown, owned: FieldSet): unknown {
  const named = (set: FieldSet) => withNamedFields(schema, set);
  const kept = union(named(appliedFields(schema, pruned)), named(owned));
  return removeFields(schema, merged, difference(named(appliedFields(schema, merged)), kept));
}

/**
 * Restores the fields that the applier did not own, such as those that defaulting or an update set
 * under a field that it owned.
 */
function addBackUnowned(schema: ApplySchema, merged: unknown, pruned: unknown, last: FieldSet): unknown {
  const named = (set: FieldSet) => withNamedFields(schema, set);
  const gone = difference(named(appliedFields(schema, merged)), named(appliedFields(schema, pruned)));
  return removeFields(schema, merged, intersection(gone, named(last)));
}
