import type { KubernetesObject } from '@flotilla/api';
import type { Choices } from './choices.ts';
import type { Healthcheck } from './model.ts';

/** On a workload or Job: its `ImageFacts` as JSON. A workload that stays after a failed release thus keeps them. */
export const imageAnnotation = 'flotilla.local/image';

/** What a release needs to know of an image. */
export interface ImageFacts {
  /** As the file names it. */
  readonly reference: string;
  /** Its digest in a registry, so that the nodes run the image that these facts describe. A build has none. */
  readonly digest?: string | undefined;
  readonly created?: string | undefined;
  readonly volumes: readonly string[];
  /** Such as `80/tcp`. */
  readonly ports: readonly string[];
  readonly cmd: readonly string[];
  readonly user?: string | undefined;
  readonly healthcheck?: Healthcheck | undefined;
}

export interface HostEntry {
  /** Relative to the mounted path, and empty for that itself. Each character is one byte, because a name need not be UTF-8. */
  readonly path: string;
  readonly type: 'file' | 'directory' | 'link';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  /** Of a link, in the encoding of `path`. */
  readonly target?: string | undefined;
}

/** What the user's machine has at a path that a project mounts. */
export interface HostPath {
  readonly kind: 'missing' | 'file' | 'directory';
  /** Each directory precedes its content. With an obstacle, some may be missing. */
  readonly entries: readonly HostEntry[];
  /** Why its files cannot travel with a release. Completes "PATH …". */
  readonly obstacle?: string | undefined;
  /** @throws ConfigError if the file cannot be read, or has changed since it was listed */
  read(file: HostEntry): Iterable<Buffer>;
  /** @throws as `read` does */
  hashOf(file: HostEntry): string;
}

/** A variable that a service uses, by interpolation or because it is passed on. */
export interface VariableUse {
  /** For an `env_file` as a whole, its path. */
  readonly name: string;
  /** False if it is unset, empty, or at a default that the files state. */
  readonly hasValue: boolean;
  /** The service's key that has it, such as `command`. */
  readonly key: string;
  /** The container's variable that it goes into, if it is one. */
  readonly target?: string | undefined;
}

/** What one release leaves for the next, in a ConfigMap. */
export interface Memory extends Partial<Omit<Choices, 'sent'>> {
  /** Where it was written. A restore can copy it into another namespace. */
  readonly namespace?: string;
  /** The claim that each `SERVICE:PATH` mounts. */
  readonly claims?: Readonly<Record<string, string>>;
  /** The same for the services that have left the files, while those claims exist. */
  readonly formerClaims?: Readonly<Record<string, string>>;
  /** The mounts that a release of 0.10 has made readable for every user of the container. They stay so. */
  readonly readableByAll?: readonly string[];
  /** The CPU architecture of the builds. */
  readonly architecture?: string | undefined;
}

interface ClaimFacts {
  /** Whether a release of the application has created it. */
  readonly isOwn?: boolean;
  readonly size: string;
  /** The node on which its volume is a directory. */
  readonly node?: string | undefined;
  /** When it was created, or last got the owner's edits. */
  readonly filledMs?: number;
  /** Of a mounted file's claim: the versions that a service has changed. */
  readonly written?: readonly string[];
}

/** Another project with which this one shares a network. */
export interface Peer {
  /** The network's name in Docker. */
  readonly network: string;
  /** As `NAMESPACE/APPLICATION`. */
  readonly project: string;
  readonly names: readonly string[];
  /** Whether this project has named it in `--join`. */
  readonly isChosen: boolean;
}

/** Everything outside the model on which its translation depends. */
export interface Facts {
  readonly application: string;
  readonly namespace: string;
  readonly flags: Choices;
  readonly memory: Memory;
  /** The namespace's Deployments, Jobs, CronJobs, Services, NetworkPolicies, Ingresses, and opaque and TLS Secrets. */
  readonly live: readonly KubernetesObject[];
  /** Whether services that have left the files keep running. */
  readonly keepsLeftovers: boolean;
  readonly peers: readonly Peer[];

  /** The directory of the first file. */
  readonly directory: string;
  /** The text of the files. */
  readonly text: string;
  /** The variables that the files use, and that are not set. */
  readonly unset: readonly string[];
  /** The variables from which `secrets` and `configs` take their content. */
  readonly variables: Readonly<Record<string, string>>;
  /** By service. */
  readonly uses: Readonly<Record<string, readonly VariableUse[]>>;
  readHostPath(path: string): HostPath;
  /** The user who releases. Undefined on a system whose user IDs mean nothing in a container, such as macOS. */
  readonly userId: number | undefined;
  readonly nowMs: number;
  /** A new, random name for a version of a writable file. */
  newVersion(): string;
  /** The local engine's volumes: each under its name, and the project's anonymous ones under `SERVICE:PATH` too. */
  readonly localVolumes: ReadonlyMap<string, string>;

  /** By service. An image is missing if it has not been built or pulled yet. */
  readonly images: Readonly<Record<string, ImageFacts>>;
  /** The CPU architecture for which the images are built, if the nodes are known. */
  readonly architecture: string | undefined;
  /** The claims of the namespace. */
  readonly claims: Readonly<Record<string, ClaimFacts>>;
  /** The nodes of 0.10, which cannot provide mounted files. There are none for a user who may not list nodes. */
  readonly oldNodes?: { readonly names: readonly string[]; readonly areAll: boolean };
  readonly issuesCertificates: boolean;
  /** The ports of the nodes that the gateway has, such as `443/TCP`. Undefined for a user who may not read that. */
  readonly gatewayPorts: readonly string[] | undefined;
}
