/** Orders numbers or bigints for `sort`. Returns -1, 0 or 1. A bigint and a number are compared by their exact values. */
export function ascending(a: number | bigint, b: number | bigint): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}
