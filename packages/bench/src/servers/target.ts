/** An API server and the credentials for it. */
export interface Target {
  readonly host: string;
  readonly port: number;
  /** PEM texts. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: string;
  /** The server's own, where it runs here: its CPU and memory are measured alongside. */
  readonly pids: readonly number[];
}
