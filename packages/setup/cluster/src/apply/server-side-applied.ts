import { equalJson, isRecord, type KubernetesObject, type ManagedFieldsEntry, parseJson } from '@flotilla/api';

/**
 * The field managers whose fields an apply may remove; those of other managers must stay. `kubectl` is that of
 * `kubectl apply --server-side`. `flotilla` is that of `flotilla apply` up to release 0.8, and of the test cluster.
 */
const managers = ['kubectl', 'flotilla'];

/** Returns the parts of an object that were applied on the server side, according to its managedFields. */
export function serverSideApplied(live: KubernetesObject): readonly unknown[] {
  const entries = live.metadata.managedFields ?? [];
  const applied = entries.filter(
    ({ manager = '', operation, subresource }) => operation === 'Apply' && !subresource && managers.includes(manager),
  );
  const others = entries.filter((entry) => !applied.includes(entry)).map(({ fieldsV1 }) => fieldsV1);
  return applied.map(({ fieldsV1 }) => extract(live, fieldsV1, others));
}

/**
 * Gives kubectl the fields that an earlier release applied. A second owner would keep `kubectl apply --server-side` from removing them.
 * @returns the new managedFields, or undefined to keep them
 */
export function handedOver(live: KubernetesObject): readonly ManagedFieldsEntry[] | undefined {
  const entries = live.metadata.managedFields ?? [];
  const [ours, kubectls] = ['flotilla', 'kubectl'].map((name) =>
    entries.find(({ manager, operation, subresource }) => manager === name && operation === 'Apply' && !subresource),
  );
  if (ours === undefined) return undefined;
  if (kubectls !== undefined) return entries.filter((entry) => entry !== ours);
  return entries.map((entry) => (entry === ours ? { ...entry, manager: 'kubectl' } : entry));
}

/**
 * Returns the part of a value that one manager owns.
 * @param owned a set in the FieldsV1 format, whose keys are `f:FIELD`, `k:KEYS_OF_A_LIST_ITEM`, `v:VALUE_OF_A_LIST_ITEM` and `.`
 * @param others the sets of the other managers at the same path
 */
function extract(value: unknown, owned: unknown, others: readonly unknown[]): unknown {
  const members = membersOf(owned);
  if (members.length === 0) {
    // The value is owned as a whole, like a Service's selector, unless it was applied empty and others have added to it.
    const haveOthersAdded = others.some((set) => membersOf(set).length > 0);
    return haveOthersAdded ? {} : value;
  }

  const below = (key: string) => others.map((set) => (isRecord(set) ? set[key] : undefined));
  if (isRecord(value)) {
    const fields = members.filter(([key]) => Object.hasOwn(value, key.slice(2)));
    return Object.fromEntries(fields.map(([key, set]) => [key.slice(2), extract(value[key.slice(2)], set, below(key))]));
  }
  if (!Array.isArray(value)) return value;

  return members.map(([key, set]) => {
    const identity = parseJson(key.slice(2));
    if (!isRecord(identity)) return identity;
    const item = value.find((one) => Object.entries(identity).every(([field, wanted]) => equalJson(one?.[field], wanted)));
    return Object.assign({}, extract(item, set, below(key)), identity);
  });
}

function membersOf(set: unknown): [string, unknown][] {
  return isRecord(set) ? Object.entries(set).filter(([key]) => key !== '.') : [];
}
