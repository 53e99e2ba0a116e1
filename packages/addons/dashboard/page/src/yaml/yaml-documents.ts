interface DocumentText {
  /** The document's offset in the whole text. */
  readonly from: number;
  readonly text: string;
}

/** Splits a manifest before each `---` line. It need not be valid YAML, as while the user types. */
export function splitDocuments(manifest: string): readonly DocumentText[] {
  let end = 0;
  return manifest.split(/^(?=---)/m).map((text) => {
    end += text.length;
    return { from: end - text.length, text };
  });
}

export function documentAt(manifest: string, offset: number): string {
  return splitDocuments(manifest).findLast(({ from }) => from <= offset)?.text ?? '';
}

/** Reads `apiVersion` or `kind` from a document in block style; empty if it has none. */
export function typeField(document: string, field: 'apiVersion' | 'kind'): string {
  return new RegExp(`^${field}: +["']?([\\w./-]+)`, 'm').exec(document)?.[1] ?? '';
}
