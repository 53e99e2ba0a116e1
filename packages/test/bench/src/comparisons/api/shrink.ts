/**
 * Minimizes a failing case by removing fields and items for as long as `holds` stays true.
 * @param value JSON; not modified
 * @param holds must be true of `value`
 */
export async function shrink<T>(value: T, holds: (smaller: T) => Promise<boolean>): Promise<T> {
  let smallest = value;
  for (let shrunk = true; shrunk;) {
    shrunk = false;
    for (const path of placesOf(smallest)) {
      const smaller = structuredClone(smallest);
      if (!remove(smaller, path) || !(await holds(smaller))) continue;
      smallest = smaller;
      shrunk = true;
    }
  }
  return smallest;
}

type Path = readonly (string | number)[];

/** The paths of all fields and items: outer ones first, and later items before earlier ones. */
function placesOf(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return [];
  const names = Array.isArray(value) ? [...value.keys()].reverse() : Object.keys(value);
  const places = names.map((name) => [...path, name]);
  return [...places, ...names.flatMap((name) => placesOf((value as Record<string | number, unknown>)[name], [...path, name]))];
}

/** @returns whether there was something to remove */
function remove(value: unknown, path: Path): boolean {
  let parent = value as Record<string | number, unknown> | undefined;
  for (const name of path.slice(0, -1)) parent = parent?.[name] as typeof parent;
  const last = path.at(-1);
  if (typeof parent !== 'object' || parent === null || last === undefined || !(last in parent)) return false;
  if (Array.isArray(parent)) parent.splice(Number(last), 1);
  else delete parent[last];
  return true;
}
