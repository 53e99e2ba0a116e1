/**
 * The path of the field on a line of YAML: `['spec', 'template', 'spec', 'containers', 'image']`.
 * It has no list indexes, as in `kubectl explain`.
 * @param line zero-based
 */
export function yamlPath(text: string, line: number): readonly string[] {
  const path: string[] = [];
  let within = Number.POSITIVE_INFINITY;
  const lines = text.split('\n');
  for (let at = Math.min(line, lines.length - 1); at >= 0; at--) {
    const match = /^(\s*(?:- )*)(?:"([^"]+)"|'([^']+)'|([^\s:#][^:#]*)):(?:\s|$)/.exec(lines[at] ?? '');
    if (match === null) continue;
    const indent = (match[1] ?? '').length;
    if (indent >= within) continue;
    path.unshift((match[2] ?? match[3] ?? match[4] ?? '').trim());
    // A list item's parent key may be indented as far as the item's dash.
    const dash = (match[1] ?? '').indexOf('-');
    within = dash < 0 ? indent : dash + 1;
    if (within === 0) break;
  }
  return path;
}
