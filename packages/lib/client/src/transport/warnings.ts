/** Returns the texts of a response's Warning headers with the code 299 (RFC 7234). A proxy may have joined them with commas. */
export function warningsOf(header: string | readonly string[] | undefined): string[] {
  const matches = [header ?? []]
    .flat()
    .join(',')
    .matchAll(/(\d{3}) \S+ "((?:[^"\\]|\\.)*)"/g);
  return [...matches].filter(([, code]) => code === '299').map(([, , text = '']) => text.replace(/\\(.)/g, '$1'));
}
