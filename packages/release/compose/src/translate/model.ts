/** The fields of `docker compose config --format json` that a release uses. Compose has validated and normalized them. */

/** Bytes, which Compose prints as a string. */
type Size = string | number;

export interface Project {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly networks?: Readonly<Record<string, Network>>;
  readonly volumes?: Readonly<Record<string, Volume>>;
  readonly secrets?: Readonly<Record<string, FileSource>>;
  readonly configs?: Readonly<Record<string, FileSource>>;
}

interface Network {
  /** Its name in the engine. */
  readonly name?: string;
  readonly internal?: boolean;
  readonly external?: boolean;
}

interface Volume {
  /** Its name in the engine. */
  readonly name: string;
  readonly external?: boolean;
  readonly driver?: string;
  readonly driver_opts?: Readonly<Record<string, string>>;
  readonly 'x-flotilla'?: unknown;
}

interface FileSource {
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
}

export interface FileGrant {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** Octal digits, or a number before Compose 2.34. */
  readonly mode?: string | number;
}

export interface Mount {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly volume?: { readonly nocopy?: boolean; readonly subpath?: string };
  readonly tmpfs?: {
    readonly size?: Size;
    readonly mode?: number;
    /** Of the short syntax. */
    readonly options?: readonly string[];
  };
  readonly image?: { readonly subpath?: string };
  /** Not Compose's: whether a mounted directory that is empty gets the image's files, as a volume does. */
  readonly isFilled?: boolean;
}

interface Port {
  readonly target: number;
  readonly published?: string;
  readonly protocol?: string;
}

export interface Healthcheck {
  readonly test?: readonly string[];
  readonly disable?: boolean;
  readonly interval?: string;
  readonly timeout?: string;
  readonly retries?: number;
  readonly start_period?: string;
}

interface Hook {
  readonly command: readonly string[];
}

interface Resources {
  readonly cpus?: number | string;
  readonly memory?: Size;
  readonly pids?: number;
}

export interface Service {
  readonly image?: string;
  readonly build?: { readonly context?: string; readonly platforms?: readonly string[] };
  readonly platform?: string;
  readonly pull_policy?: string;
  readonly labels?: Readonly<Record<string, string>>;

  readonly entrypoint?: readonly string[] | null;
  readonly command?: readonly string[] | null;
  /** Null for a variable that is passed on, and not set. */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly working_dir?: string;
  readonly user?: string;
  readonly group_add?: readonly string[];
  readonly init?: boolean;
  readonly tty?: boolean;
  readonly stdin_open?: boolean;
  readonly healthcheck?: Healthcheck;
  readonly post_start?: readonly Hook[];
  readonly pre_stop?: readonly Hook[];
  readonly stop_signal?: string;
  readonly stop_grace_period?: string;
  readonly restart?: string;
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;

  readonly scale?: number;
  readonly cpus?: number | string;
  readonly mem_limit?: Size;
  readonly mem_reservation?: Size;
  readonly pids_limit?: number;
  readonly oom_score_adj?: number;
  /** Compose omits a limit of 0. */
  readonly ulimits?: Readonly<Record<string, number | { readonly soft?: number; readonly hard?: number }>>;
  readonly deploy?: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly replicas?: number;
    readonly resources?: { readonly limits?: Resources; readonly reservations?: Resources };
    readonly update_config?: { readonly order?: string };
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
  };

  readonly privileged?: boolean;
  readonly read_only?: boolean;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly security_opt?: readonly string[];
  readonly sysctls?: Readonly<Record<string, string>>;

  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  readonly tmpfs?: readonly string[];
  readonly shm_size?: Size;
  readonly secrets?: readonly FileGrant[];
  readonly configs?: readonly FileGrant[];

  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  readonly network_mode?: string;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly links?: readonly string[];
  readonly ports?: readonly Port[];
  readonly expose?: readonly string[];
  readonly extra_hosts?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly dns_opt?: readonly string[];

  readonly 'x-flotilla'?: unknown;
}

/** Compose's output doubles every `$`, so that it can be read again. */
export function withSingleDollars(output: string): string {
  return output.replaceAll('$$', () => '$');
}

export function parseProject(json: string): Project {
  return JSON.parse(withSingleDollars(json));
}

/** The name under which Compose builds or pulls a service's image. */
export function imageNameOf({ name: project, services }: Project, service: string): string {
  return services[service]?.image || `${project}-${service}`;
}

/** The name by which other projects know a network. A text that is no network's key is taken for such a name. */
export function networkNameOf({ networks = {} }: Project, key: string): string {
  return (Object.hasOwn(networks, key) && networks[key]?.name) || key;
}
