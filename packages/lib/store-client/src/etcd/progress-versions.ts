/**
 * For each etcd minor version, the first patch release that never sends a requested progress
 * notification ahead of the events that it covers.
 */
const fixedIn: Readonly<Record<string, number>> = { '3.4': 31, '3.5': 13 };

/** @param version the server version, such as `3.4.23`; an unparsable version yields false */
export function sendsProgressInOrder(version: string): boolean {
  const [, major, minor, patch] = /^(\d+)\.(\d+)\.(\d+)/.exec(version) ?? [];
  const line = `${major}.${minor}`;
  if (line in fixedIn) return Number(patch) >= Number(fixedIn[line]);
  return Number(major) > 3 || (Number(major) === 3 && Number(minor) > 5);
}
