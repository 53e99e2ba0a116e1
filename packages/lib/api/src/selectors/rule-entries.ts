// A list of an RBAC or admission rule matches something if it has one of a few entries, such as `get` or `*` for the verb `get`.

export function listsAny(list: readonly string[] | undefined, entries: readonly string[]): boolean {
  return list !== undefined && entries.some((entry) => list.includes(entry));
}

/** The entries of an RBAC rule's `resources` that grant a resource or its subresource. No entry grants all subresources of just one resource. */
export function resourceEntries(resource: string, subresource?: string): readonly string[] {
  return subresource === undefined ? [resource, '*'] : [`${resource}/${subresource}`, `*/${subresource}`, '*'];
}
