/** The download progress of one layer, in bytes of the compressed blob. */
export interface LayerProgress {
  readonly digest: string;
  readonly doneBytes: number;
  readonly sizeBytes: number;
}

/** Yields a blob's chunks unchanged, and calls `onProgress` with the bytes received so far. */
export async function* reportingProgress(
  source: AsyncIterable<Buffer>,
  { digest, size }: { readonly digest: string; readonly size: number },
  onProgress: ((layer: LayerProgress) => void) | undefined,
): AsyncIterable<Buffer> {
  let doneBytes = 0;
  for await (const chunk of source) {
    doneBytes += chunk.length;
    onProgress?.({ digest, doneBytes, sizeBytes: size });
    yield chunk;
  }
}
