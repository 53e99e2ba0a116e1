/** An API server and the credentials for it. */
export interface Target {
  readonly host: string;
  readonly port: number;
  /** The CA certificate. This and the other TLS credentials are PEM text, not file paths. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: string;
  /** The server's PIDs if it runs locally, for measuring its CPU and memory. */
  readonly pids: readonly number[];
}
