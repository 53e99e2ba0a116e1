import { hasReason, StatusError } from '@flotilla/api';
import { ApiClient, type ApiClientOptions } from '@flotilla/client';

type RawRequest = Parameters<ApiClient['requestText']>[0];

const accountsPath = '/api/v1/namespaces/kube-system/serviceaccounts';
const tokenSeconds = 3_600;
/** A token is renewed after half of its lifetime. */
const tokenAgeMsMax = (tokenSeconds * 1_000) / 2;

export interface AccountConnections {
  /** The options of the controller manager's own API client. */
  readonly options: ApiClientOptions;
  readonly manager: ApiClient;
  /**
   * The client for requests with a service account token. It has no client certificate, which would take
   * precedence over the token.
   */
  readonly anonymous: ApiClient;
}

/**
 * An API client that writes as a service account in kube-system, which it creates on first use. Reads use the
 * controller manager's own identity, as the shared informers do, unless it is forbidden to read.
 */
export class AccountClient extends ApiClient {
  readonly #account: string;
  readonly #connections: AccountConnections;
  #token: { readonly value: Promise<string>; readonly requestedAtMs: number } | undefined;

  constructor(account: string, connections: AccountConnections) {
    super(connections.options);
    this.#account = account;
    this.#connections = connections;
  }

  override async requestText(request: RawRequest): Promise<string> {
    if (request.method === 'GET') {
      try {
        return await this.#connections.manager.requestText(request);
      } catch (error) {
        // Kubernetes' bootstrap roles grant `get` on most resources only to the service accounts.
        if (!hasReason(error, 'Forbidden')) throw error;
      }
    }
    try {
      return await this.#requestAsAccount(request);
    } catch (error) {
      if (!hasReason(error, 'Unauthorized')) throw error;
      this.#token = undefined; // Retry with a new token: the account was deleted, or the signing key was replaced.
      return this.#requestAsAccount(request);
    }
  }

  async #requestAsAccount(request: RawRequest): Promise<string> {
    const nowMs = this.clock.monotonicMs();
    if (this.#token === undefined || nowMs - this.#token.requestedAtMs > tokenAgeMsMax)
      this.#token = { value: this.#requestToken(), requestedAtMs: nowMs };
    const token = await this.#token.value.catch((error: unknown) => {
      this.#token = undefined;
      throw error;
    });
    const userAgent = `${this.#connections.options.userAgent}/system:serviceaccount:kube-system:${this.#account}`;
    const headers = { ...request.headers, authorization: `Bearer ${token}`, 'user-agent': userAgent };
    return this.#connections.anonymous.requestText({ ...request, headers });
  }

  /**
   * Requests a token for the service account, creating the account if needed.
   * @throws ConnectionError or StatusError InternalError, never NotFound or Conflict, which a controller
   * would mistake for an error about its own object
   */
  async #requestToken(): Promise<string> {
    const { manager } = this.#connections;
    const name = this.#account;
    const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds: tokenSeconds } };
    const issue = () =>
      manager.request<{ status: { token: string } }>({ method: 'POST', path: `${accountsPath}/${name}/token`, body });
    const create = () =>
      manager
        .request({ method: 'POST', path: accountsPath, body: { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } } })
        .catch((error: unknown) => (hasReason(error, 'AlreadyExists') ? undefined : Promise.reject(error)));
    try {
      const { status } = await issue().catch((error: unknown) =>
        hasReason(error, 'NotFound') ? create().then(issue) : Promise.reject(error),
      );
      return status.token;
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      throw new StatusError(
        500,
        'InternalError',
        `failed to get a token for service account kube-system/${name}: ${error.message}`,
      );
    }
  }
}
