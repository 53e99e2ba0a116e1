/** Thrown to make the gateway respond to a request itself instead of forwarding it. */
export class LocalReply extends Error {
  readonly code: number;
  readonly headers: Readonly<Record<string, string | string[]>>;

  constructor(code: number, message: string, headers: Readonly<Record<string, string | string[]>> = {}) {
    super(message);
    this.code = code;
    this.headers = headers;
  }
}

/** A reply after which the connection is closed, because only a new handshake can succeed. */
export class StaleConnection extends LocalReply {}

/** The reply to a client that exceeds its limits. Its status is 503, as in ingress-nginx, although the site works. */
export class OverLimit extends LocalReply {
  constructor(message: string, headers?: LocalReply['headers']) {
    super(503, message, headers);
  }
}
