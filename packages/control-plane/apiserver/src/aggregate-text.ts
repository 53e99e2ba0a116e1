/** Joins the distinct messages as Kubernetes does for several errors: `a` for one, and `[a, b]` for more. */
export function aggregateText(messages: readonly string[]): string {
  const distinct = [...new Set(messages)];
  return distinct.length === 1 ? distinct.join() : `[${distinct.join(', ')}]`;
}
