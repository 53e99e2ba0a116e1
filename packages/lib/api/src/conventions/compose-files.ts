/**
 * How the files and directories that a Compose service mounts reach its pods. Each is a tar archive, described in a Secret, so
 * only its namespace and the nodes of its pods can read it. See adr/0040-mounted-files.md in the manual.
 */

export const composeFileNames = {
  /** A pod's annotation: `ComposeFiles` as JSON. */
  podAnnotation: 'flotilla.local/compose-files',
  /** A Node's label, `true` if its kubelet applies that annotation. */
  nodeLabel: 'flotilla.local/compose-files',
  /** The pod's volume that names the Secret with its archives. It need not be mounted. */
  secretVolume: 'files',
  /** In that Secret, a volume's name is the key of its `FileArchive`. A small archive is under that name with this suffix. */
  inlineSuffix: '.tar.zst',
  /** The only entry at the top of an archive. */
  archiveRoot: 'content',
  /** On the claim of a writable file: the file's path in the project. The claim gets its node when a service first writes. */
  claimAnnotation: 'flotilla.local/mounted-file',
  /** On such a claim: the versions that a service has changed, oldest first and separated by commas. Kubelets write it. */
  writtenAnnotation: 'flotilla.local/written-versions',
  /** Of a large archive's parts. Each key is used once, so the counter starts at zero. The part's digest authenticates it. */
  cipher: 'aes-256-ctr',
  /** The reason of a pod that cannot share a file, because a pod on another node has written to it. */
  elsewhereReason: 'MountedFileElsewhere',
} as const;

/** A Secret holds 1 MiB, which could otherwise unpack to many gigabytes. */
export const inlineArchiveBytesMax = 32 * 2 ** 20;

export interface ComposeFiles {
  /** What the archive of each volume holds. An emptyDir gives way to it, read-only. A claim gets a copy of it. */
  readonly archives?: Readonly<Record<string, 'file' | 'directory'>>;
  /** The owners of the items of the Secret's volume, by path. */
  readonly owners?: Readonly<Record<string, readonly [uid: number, gid: number]>>;
}

/** A run of an archive's entries, compressed and then encrypted. */
export interface ArchivePart {
  /** Equal for equal entries. */
  readonly id: string;
  /** In base64. */
  readonly key: string;
  readonly digest: string;
  readonly size: number;
}

export interface FileArchive {
  /** Equal for equal names, contents, modes and owners. */
  readonly id: string;
  /** Of a large archive: the entry of the image catalog whose blobs are its parts. */
  readonly image?: string;
  readonly parts?: readonly ArchivePart[];
  /** Of a file in a claim. */
  readonly writable?: {
    readonly claim: string;
    /** The file's name in the claim. Each edit by the owner gets a new one, so that nothing in the claim is ever replaced. */
    readonly version: string;
    /** The hash of its bytes, as released. */
    readonly content: string;
  };
}

interface Claim {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined };
  readonly spec: { readonly volumeName?: string | undefined };
}

export function writtenVersionsOf({ metadata }: Pick<Claim, 'metadata'>): readonly string[] {
  return metadata.annotations?.[composeFileNames.writtenAnnotation]?.match(/[^,]+/g) ?? [];
}

export function isFileClaim({ metadata }: Pick<Claim, 'metadata'>): boolean {
  return metadata.annotations?.[composeFileNames.claimAnnotation] !== undefined;
}

/** Such a claim has neither data nor a node. Its pods may run anywhere, each node with the file as it was released. */
export function isUnwrittenFileClaim(claim: Claim): boolean {
  return isFileClaim(claim) && writtenVersionsOf(claim).length === 0 && !claim.spec.volumeName;
}
