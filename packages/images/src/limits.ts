/** Layers of one image that are downloaded and unpacked at once; containerd's `max_concurrent_downloads`. */
export const parallelLayersMax = 3;

/** Manifests, indexes and configurations are small; containerd refuses larger ones too. */
export const documentBytesMax = 4 * 1024 * 1024;

/** All manifests and configurations of one archive, which may list a document many times. */
export const archiveDocumentsBytesMax = 64 * 1024 * 1024;

/** A registry's error message or token. */
export const responseBytesMax = 1024 * 1024;

/** The decoder holds one window in memory. zstd(1) has the same default limit. */
export const zstdWindowBytesMax = 128 * 1024 * 1024;

/** The names, link targets and attributes that are held until a layer ends: over a million typical files. */
export const layerMetadataBytesMax = 256 * 1024 * 1024;

/** overlayfs mounts no more lower folders than its options have room for; Docker's limit. */
export const layersMax = 127;

/** Until a registry has begun to answer. */
export const headersTimeoutMs = 30_000;

/** Between two pieces of a download; the kubelet and containerd give up on a pull without progress too. */
export const bodyTimeoutMs = 60_000;

export const connectTimeoutMs = 15_000;

/** Attempts in a row without a single byte of progress. */
export const attemptsMax = 5;

export const retryDelay = { baseMs: 200, maxMs: 10_000 };

export const redirectsMax = 10;

/** What `tar` has to say is kept to its first words. */
export const stderrCharsMax = 2_000;

/** As in Go's archive/tar. */
export const sparseMapBytesMax = 1024 * 1024;

/** Linux' limits for one path. */
export const pathBytesMax = 4_096;
export const symlinksMax = 40;

/** Indexes and manifests that are read in search of this platform's image. */
export const manifestReadsMax = 16;

/** A registry that asks for a longer pause fails the pull; the kubelet's back-off takes over. */
export const retryAfterMsMax = 30_000;

/** The kubelet's limit for credential providers. */
export const credentialProgramTimeoutMs = 60_000;

/** Longer than any pull takes between its first layer and its last. */
export const orphanAgeMsMin = 3_600_000;
