import { STATUS_CODES } from 'node:http';
import type { Dispatcher } from 'undici';
import type { Credentials } from '../credentials/credentials.js';
import { ImageError } from '../image-error.js';
import { responseBytesMax } from '../limits.js';
import { readBounded } from '../read-bounded.js';
import type { Endpoint } from './endpoints.js';
import { ServerBusyError, send } from './http.js';
import { logIn } from './login.js';

export interface GetOptions {
  /** `HEAD` for the headers alone. */
  readonly method?: 'GET' | 'HEAD';
  readonly accept?: string;
  /** The start of a Range request. A registry that supports ranges responds with 206. */
  readonly offset?: number;
  readonly signal?: AbortSignal | undefined;
}

/** A client for one repository at one endpoint. It authenticates on 401 and follows redirects. */
export class RegistryClient {
  readonly endpoint: Endpoint;
  readonly #path: string;
  readonly #credentials: Credentials;
  readonly #transport: Dispatcher;
  /** The current `Authorization` header, shared by all requests of one pull. */
  #authorization: string | undefined;

  constructor(endpoint: Endpoint, path: string, credentials: Credentials, transport: Dispatcher) {
    this.endpoint = endpoint;
    this.#path = path;
    this.#credentials = credentials;
    this.#transport = transport;
    this.#authorization = this.#credentials.registryToken && `Bearer ${this.#credentials.registryToken}`;
  }

  /**
   * @param what `manifests/latest`, `blobs/sha256:…`
   * @returns a response with status 200 or 206, its body unread
   * @throws ImageError with containerd's error message
   */
  async get(what: string, options: GetOptions): Promise<Dispatcher.ResponseData> {
    const url = new URL(`${this.endpoint.url}/${this.#path}/${what}${this.endpoint.query}`);
    const sent = this.#authorization;
    let answer = await this.#follow(url, options);
    if (answer.statusCode === 401) {
      await answer.body.dump();
      // A concurrent request of the same pull may already have authenticated.
      if (this.#authorization === sent) {
        const challenge = [answer.headers['www-authenticate'] ?? ''].flat().join(', ');
        this.#authorization = await logIn(
          challenge,
          this.#credentials,
          `repository:${this.#path}:pull`,
          this.#transport,
          options.signal,
        );
      }
      answer = await this.#follow(url, options);
    }
    if (answer.statusCode === 200 || answer.statusCode === 206) return answer;
    throw await refusal(url, answer);
  }

  #follow(url: URL, { method = 'GET', accept, offset = 0, signal }: GetOptions): Promise<Dispatcher.ResponseData> {
    const headers = { ...(accept !== undefined && { accept }), ...(offset > 0 && { range: `bytes=${offset}-` }) };
    return send(url, { method, headers, authorization: this.#authorization, signal }, this.#transport);
  }
}

async function refusal(url: URL, response: Dispatcher.ResponseData): Promise<ImageError> {
  const { statusCode, body } = response;
  const text = await readBounded(body, responseBytesMax, 'the response').then(String, () => ''); // the status code suffices if the body is unreadable
  if (statusCode === 404) return new ImageError('NotFound', 'not found');
  const [reason] = errorsOf(text);
  if (statusCode === 401)
    return new ImageError('PermissionDenied', `${reason === undefined ? '' : `server message: ${reason}: `}authorization failed`);
  const status =
    `unexpected status from GET request to ${url.origin}${url.pathname}: ${statusCode} ${STATUS_CODES[statusCode] ?? ''}`.trim();
  const message = reason === undefined ? status : `${status}: ${reason}`;
  if (ServerBusyError.matches(response)) return new ServerBusyError(message, response);
  return new ImageError(statusCode === 403 ? 'PermissionDenied' : 'Unavailable', message);
}

/** Formats each error in a registry's JSON response as `code: message`, with the code in lower case. */
function errorsOf(text: string): string[] {
  try {
    const { errors = [] } = JSON.parse(text) as { errors?: { code?: string; message?: string }[] };
    return errors.map(({ code = 'unknown', message = '' }) => `${code.toLowerCase()}: ${message}`);
  } catch {
    return [];
  }
}
