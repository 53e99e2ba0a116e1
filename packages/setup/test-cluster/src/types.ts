// The public types of `flotilla/testing`. The bundler ships this file's declarations on their own,
// so it must import nothing.

/** A YAML or JSON file, a directory of such files, or a Kubernetes object. */
export type Manifest = string | { readonly href: string } | object;

export interface ApplyOptions {
  /**
   * Redirects the manifests' admission and conversion webhooks from their Services to this port of
   * 127.0.0.1. The server on that port must use the cluster's `webhookTls`.
   */
  readonly webhookPort?: number | undefined;
}

export interface ClusterOptions extends ApplyOptions {
  /** The number of simulated nodes, from 0 to 100. Default: 1. */
  readonly nodes?: number | undefined;
  /** Manifests that are applied during startup, before the cluster is returned. */
  readonly manifests?: readonly Manifest[] | undefined;
  /** How long pods stay on a failed node unless they have a toleration. Default: 300. */
  readonly tolerationSeconds?: number | undefined;
  /** Receives the components' warnings and errors. By default they are discarded. */
  readonly log?: ((line: string) => void) | undefined;
}

/** Selects the pods that match every given field. */
export interface PodSelector {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** One container, which may be an init container or a sidecar. Default: all of `spec.containers`. */
  readonly container?: string | undefined;
}

/** A container runs and is ready, runs and is not ready, or exits with a code from 0 to 255. */
export type PodFate = 'ready' | 'unready' | { readonly exitCode: number };

/** PEM texts, in the form that Node.js' `https` and `tls` modules take. */
export interface TlsCredentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface TestCluster {
  /** An administrator's kubeconfig. */
  readonly kubeconfigPath: string;
  /** The API server's URL, such as `https://127.0.0.1:40123`. */
  readonly server: string;
  /** The administrator's client certificate. */
  readonly clientTls: TlsCredentials;
  /** A serving certificate for `localhost` and `127.0.0.1`. */
  readonly webhookTls: TlsCredentials;
  /** Holds `webhookTls` as `tls.crt`, `tls.key` and `ca.crt`. */
  readonly webhookCertDir: string;
  /** The names of the simulated nodes: `node-1`, `node-2` and so on. */
  readonly nodeNames: readonly string[];
  /**
   * Applies manifests with server-side apply: CRDs and Namespaces first, and webhook configurations
   * last. Resolves once the CRDs are established.
   */
  apply(manifests: readonly Manifest[], options?: ApplyOptions): Promise<void>;
  /**
   * Sends a JSON request as the administrator. The body of a `PATCH` is a JSON merge patch.
   * @throws an error with the `code` and `reason` of the server's Status
   */
  request<T = unknown>(method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE', path: string, body?: unknown): Promise<T>;
  /** Sets the simulated outcome of running and future pods. If several calls match a pod, the last one wins. */
  setPodFate(selector: PodSelector, fate: PodFate): void;
  /** Stops a node's kubelet. Resolves once the node is unreachable and its pods are not ready. */
  failNode(name: string): Promise<void>;
  /** Restarts a failed node's kubelet. Resolves once the node is Ready. */
  recoverNode(name: string): Promise<void>;
  /**
   * Closes every connection and removes the cluster's files. It may be called more than once.
   * @throws if a component crashed while the cluster ran
   */
  stop(): Promise<void>;
}

/** Starts a cluster in this process. Resolves once its nodes are Ready and the manifests are applied. */
export type StartCluster = (options?: ClusterOptions) => Promise<TestCluster>;
