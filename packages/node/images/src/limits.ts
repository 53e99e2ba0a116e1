/** Concurrent layer downloads per image, as containerd's `max_concurrent_downloads`. */
export const parallelLayersMax = 3;

/** The size limit of a manifest, index or image config. containerd rejects larger ones too. */
export const documentBytesMax = 4 * 1024 * 1024;

/** The total size limit of an archive's manifests and configs. An archive may list one many times. */
export const archiveDocumentsBytesMax = 64 * 1024 * 1024;

/** The size limit of a registry's error or token response. */
export const responseBytesMax = 1024 * 1024;

/** The base-2 logarithm of the largest accepted zstd window, which the decoder holds in memory. zstd(1) has the same default limit. */
export const zstdWindowLogMax = 27;

/**
 * The memory limit for file names, link targets and attributes while a layer is unpacked. It is enough for
 * over a million typical files.
 */
export const layerMetadataBytesMax = 256 * 1024 * 1024;

/** How many entries of a layer are handled in one turn of the event loop. Each takes up to 0.1 ms, and one read can hold 2,000. */
export const entriesPerTurnMax = 32;

/** Docker's layer limit. The lower directories must fit into the overlayfs mount options. */
export const layersMax = 127;

/** How long to wait for a registry's response headers. */
export const headersTimeoutMs = 30_000;

/** The idle timeout of a download. containerd also cancels a pull that makes no progress. */
export const bodyTimeoutMs = 60_000;

/** The timeout for a connection, as in containerd. */
export const connectTimeoutMs = 30_000;

/** The limit on consecutive download attempts that receive no data. */
export const attemptsMax = 5;

export const retryDelay = { baseMs: 200, maxMs: 10_000 };

/** How much of a helper program's stderr is kept for the error message. */
export const stderrCharsMax = 2_000;

/** The size limit of a sparse file's map, as in Go's archive/tar. */
export const sparseMapBytesMax = 1024 * 1024;

/** Linux's limits on the length of a path and on the symlinks followed to resolve it. */
export const pathBytesMax = 4_096;
export const symlinksMax = 40;

/** How many indexes and manifests are read to find this platform's image. */
export const manifestReadsMax = 16;

/**
 * The longest `Retry-After` that a pull waits for. With a longer one the pull fails, and the kubelet retries
 * with backoff.
 */
export const retryAfterMsMax = 30_000;

/** How long a program that supplies registry credentials may run, as for Kubernetes' credential providers. */
export const credentialProgramTimeoutMs = 60_000;

/** How much such a program may print. */
export const credentialBytesMax = 2 ** 20;

/** How long tar may neither read nor write. An overloaded disk can stall it for minutes. */
export const tarIdleTimeoutMs = 15 * 60_000;

/** The minimum age of an unreferenced layer before it is deleted: longer than any pull takes. */
export const orphanAgeMsMin = 3_600_000;

/** How often a node that receives an archive sends a heartbeat, and how long the sender waits for one. */
export const transferHeartbeatMs = 5_000;
export const transferSilenceMsMax = 60_000;

/** The size limit of a loaded or pushed layer, and the disk space that its upload must leave free. */
export const blobBytesMax = 64 * 2 ** 30;
export const blobDiskReserveBytes = 256 * 2 ** 20;

/** How much a load writes between two checks of the disk. */
export const roomStep = { bytes: 2 * 2 ** 20, files: 250 } as const;

/** What a file takes on disk besides its content, at most: one block. */
export const entryDiskUse = { bytes: 4_096, files: 1 } as const;

/** The buffer size for blobs. Node.js' default of 64 KiB takes a thread switch too often for a large layer. */
export const blobReadBytes = 2 ** 20;

/** The limit on the indexes and manifests of one loaded image, for all its platforms and their attestations. */
export const imageManifestsMax = 64;
