/**
 * Carries HTTP exchanges between a client and a server in the same process, without sockets. Bodies
 * are text, and upgrades are not supported.
 */
export interface Wire {
  /** @returns a function that abandons the exchange, as closing its connection would */
  send(request: WireRequest, listener: WireListener): () => void;
}

export interface WireRequest {
  /** The origin, such as `https://10.0.0.1:6443`. */
  readonly server: string;
  readonly method: string;
  /** The path and query. */
  readonly url: string;
  /** Keyed by lowercase name. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body: string | undefined;
}

/** Receives `head`, any number of `data` calls, and `end`. `fail` ends the exchange at any point. */
export interface WireListener {
  head(code: number, headers: Readonly<Record<string, string>>): void;
  data(text: string): void;
  end(): void;
  /** An error with the code `ECONNREFUSED` means that the server did not receive the request. */
  fail(error: Error): void;
}
