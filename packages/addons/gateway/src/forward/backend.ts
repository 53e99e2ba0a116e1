export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The ready endpoints of a Service port, and their protocol. */
export interface Backend {
  readonly endpoints: readonly Endpoint[];
  /** True if the endpoints use HTTP/2 without TLS, as gRPC servers do; false for HTTP/1.1. */
  readonly isHttp2: boolean;
  /** True for an ExternalName Service, whose target may be outside the cluster. */
  readonly isExternal: boolean;
  /** Why some endpoints are skipped. */
  readonly problem?: string;
}
