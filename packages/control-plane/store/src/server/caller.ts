/**
 * The caller's credentials, from the connection and the request metadata. `AuthService` verifies
 * them.
 */
export interface Caller {
  /** The caller's auth token, from the gRPC metadata key `token` or the HTTP `Authorization` header. */
  readonly token?: string;
  /** Common name of the client certificate, if the listener requires one. */
  readonly commonName?: string;
}
