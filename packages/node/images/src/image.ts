/** The execution parameters of an image: `config` in the OCI image configuration. */
export interface ImageConfig {
  /** The default user and optional group of the container's process, such as `nginx`, `1000` or `1000:1000`. */
  readonly User?: string;
  readonly Env?: readonly string[];
  readonly Entrypoint?: readonly string[];
  readonly Cmd?: readonly string[];
  readonly WorkingDir?: string;
  readonly StopSignal?: string;
  readonly Volumes?: Readonly<Record<string, object>>;
  readonly Labels?: Readonly<Record<string, string>>;
  readonly ExposedPorts?: Readonly<Record<string, object>>;
}

/** An image whose layers are all unpacked on this machine. */
export interface StoredImage {
  /** `sha256:…` of the image's configuration, as Docker and containerd show it. */
  readonly id: string;
  /** The image's references by tag, such as `docker.io/library/nginx:latest`. */
  readonly repoTags: readonly string[];
  /** The image's references by digest, such as `docker.io/library/nginx@sha256:…`. */
  readonly repoDigests: readonly string[];
  /** The total size of its files, including layers shared with other images. */
  readonly sizeBytes: number;
  readonly config: ImageConfig;
  /** Directory names in `ImageStore.layersDir`, lowest layer first. */
  readonly layers: readonly string[];
}

/** Lists loaded images as `docker load` does. */
export function describeLoaded(images: readonly StoredImage[]): string {
  return images
    .flatMap(({ id, repoTags }) =>
      repoTags.length === 0 ? `Loaded image ID: ${id}\n` : repoTags.map((tag) => `Loaded image: ${tag}\n`),
    )
    .join('');
}
