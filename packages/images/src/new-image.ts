/** An image on its way into the store. */
export interface NewImage {
  /** In full: `docker.io/library/nginx:latest`, `docker.io/library/nginx@sha256:…`. */
  readonly names: readonly string[];
  /** The document that its id is the digest of. */
  readonly configuration: Buffer;
  /** The lowest first. */
  readonly layers: readonly NewLayer[];
  /** Made of this machine's own files: no registry has it, and it stands for every tag of its name. */
  readonly isOwn?: boolean;
}

export interface NewLayer {
  /** `sha256:…`, the same for the same content. */
  readonly diffId: string;
  /** Puts its files into an empty folder; not called for a layer that is there already. */
  fill(
    folder: string,
    signal: AbortSignal,
  ): Promise<{ readonly sizeBytes: number; readonly implicitDirectories?: readonly string[] }>;
}
