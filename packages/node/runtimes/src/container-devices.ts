/** What device plugins add to a container, apart from environment variables and mounts. */
export interface ContainerDevices {
  /** `permissions` has some of the device cgroup's letters `rwm`. */
  readonly nodes: readonly { readonly hostPath: string; readonly containerPath: string; readonly permissions: string }[];
  readonly annotations: Readonly<Record<string, string>>;
  /** Names in the Container Device Interface (CDI), such as `vendor.example/gpu=0`. */
  readonly cdiNames: readonly string[];
  /** Looks up the CDI devices, including those in annotations, for a runtime that does not read CDI specs itself. */
  resolveCdi(): Promise<readonly CdiEdits[]>;
}

/** The `containerEdits` of a CDI spec or device. */
export interface CdiEdits {
  readonly env?: readonly string[];
  readonly deviceNodes?: readonly CdiDeviceNode[];
  readonly mounts?: readonly {
    readonly hostPath: string;
    readonly containerPath: string;
    readonly type?: string;
    readonly options?: readonly string[];
  }[];
  readonly hooks?: readonly (OciHook & { readonly hookName: string })[];
  readonly additionalGids?: readonly number[];
}

export interface CdiDeviceNode {
  readonly path: string;
  readonly hostPath?: string;
  readonly type?: 'b' | 'c' | '';
  readonly major?: number;
  readonly minor?: number;
  readonly fileMode?: number;
  readonly permissions?: string;
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
}

export interface OciHook {
  readonly path: string;
  readonly args?: readonly string[];
  readonly env?: readonly string[];
  readonly timeout?: number;
}
