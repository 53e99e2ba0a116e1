import { compareText } from '@flotilla/base';
import { type FieldSet, noFields, unionOf } from './field-set.js';
import { type Manager, managerKey } from './managers.js';
import { sortFields } from './sort-fields.js';

/**
 * Limit on Update entries, which bounds the size of managedFields. Apply entries are few and are
 * never merged.
 */
const updateManagersMax = 10;
/** The name of the field manager into which the oldest Update entries of managedFields are merged. */
const bucketName = 'ancient-changes';

/** Merges the oldest Update entries into one bucket per API version until the limit is met. */
export function capUpdateManagers(managers: readonly Manager[]): readonly Manager[] {
  if (managers.length <= updateManagersMax) return managers;
  const updaters = managers.filter((manager) => manager.operation === 'Update');
  if (updaters.length <= updateManagersMax) return managers;
  updaters.sort((a, b) => compareText(a.time ?? '', b.time ?? '') || compareText(managerKey(a), managerKey(b)));
  const left = new Map(managers.map((manager) => [managerKey(manager), manager]));
  const firsts = new Map<string, string>();
  const gathered = new Map<string, FieldSet[]>();
  let count = updaters.length;
  for (const updater of updaters) {
    if (count <= updateManagersMax) break;
    const { apiVersion } = updater;
    const first = firsts.get(apiVersion);
    if (first === undefined) {
      firsts.set(apiVersion, managerKey(updater));
      continue;
    }
    const identity = { name: bucketName, operation: 'Update', subresource: '', apiVersion } as const;
    const bucket = managerKey(identity);
    const sets = gathered.get(bucket) ?? [(left.get(bucket) ?? left.get(first))?.fields ?? noFields];
    gathered.set(bucket, sets);
    sets.push(updater.fields);
    if (!left.has(bucket)) left.delete(first);
    left.delete(managerKey(updater));
    left.set(bucket, { ...identity, time: updater.time, fields: noFields });
    count -= 1;
  }
  for (const [bucket, sets] of gathered) {
    const manager = left.get(bucket);
    if (manager !== undefined) left.set(bucket, { ...manager, fields: sortFields(unionOf(sets)) });
  }
  return [...left.values()];
}
