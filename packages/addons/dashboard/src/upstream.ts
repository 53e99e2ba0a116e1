import { type Agent, type ClientRequest, type IncomingHttpHeaders, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { urlHost } from '@flotilla/base';
import { type ConnectionConfig, dialOptionsOf } from '@flotilla/client';
import { endToEndHeaders } from '@flotilla/http';
import { type DialOptions, nodeAgent } from '@flotilla/http/dial';
import type { KubeconfigSession } from './kubeconfig-session.ts';

/** Request headers that concern only the dashboard, and are not forwarded. */
const ownHeaders: readonly string[] = ['host', 'cookie', 'origin', 'referer'];
/** The idle timeout of a connection to an API server, as of Node.js' default agent. */
const idleConnectionMs = 5_000;
const tableType = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

/**
 * An API path under `/k8s/`, or under `/table/` for WebSockets, which cannot request a Table in an
 * Accept header.
 */
const apiPaths = /^\/(k8s|table)(\/.*)$/;

/** Maps a dashboard URL to an API path, or returns undefined if it is not proxied. */
export function apiPathOf(url: string): { readonly path: string; readonly asTable: boolean } | undefined {
  const match = apiPaths.exec(url);
  return match === null ? undefined : { path: match[2] ?? '/', asTable: match[1] === 'table' };
}

export function bearerOf({ authorization = '' }: IncomingHttpHeaders): string | undefined {
  return /^Bearer (\S+)$/i.exec(authorization)?.[1];
}

/**
 * Sends requests to the API servers as the calling user. The credentials of the dashboard's kubeconfig are sent only for
 * the session of its printed link.
 */
export class Upstream {
  readonly #connection: ConnectionConfig;
  readonly #dialOptions: DialOptions;
  /** One per server. A connection with the kubeconfig's client certificate must serve no other user. */
  readonly #agents = new WeakMap<DialOptions, readonly Agent[]>();
  readonly #session: KubeconfigSession;
  #server = 0;

  constructor({ servers, ca, serverName, insecureSkipTlsVerify, proxyUrl }: ConnectionConfig, session: KubeconfigSession) {
    this.#session = session;
    this.#connection = {
      servers,
      ...(ca !== undefined && { ca }),
      ...(serverName !== undefined && { serverName }),
      ...(insecureSkipTlsVerify !== undefined && { insecureSkipTlsVerify }),
      ...(proxyUrl !== undefined && { proxyUrl }),
    };
    this.#dialOptions = dialOptionsOf(this.#connection);
  }

  /** The connection settings for a client that authenticates with a user's token. */
  connectionAs(token: string): ConnectionConfig {
    return { ...this.#connection, token };
  }

  /**
   * Starts a request. The caller writes its body and handles the response.
   * @throws StatusError if the session has ended, or ConnectionError if the kubeconfig's credential plugin fails
   */
  async open(method: string, url: string, headers: IncomingHttpHeaders): Promise<ClientRequest> {
    const transport = this.#session.clientOf(bearerOf(headers) ?? '')?.transport;
    await transport?.refresh();

    const { servers } = transport?.connection ?? this.#connection;
    const index = this.#server % servers.length;
    const server = new URL(servers[index] ?? '');
    const { path, asTable } = apiPathOf(url) ?? { path: '/', asTable: false };
    const defaultPort = server.protocol === 'https:' ? 443 : 80;
    const agents = this.#agents.getOrInsertComputed(transport?.dialOptions ?? this.#dialOptions, (dialOptions) =>
      servers.map((one) => nodeAgent(new URL(one), dialOptions, { keepAlive: true, timeout: idleConnectionMs })),
    );
    const own = transport?.identity();
    // A kubeconfig may limit its user by impersonation, which the browser must not change.
    const isReplaced = (name: string) => own !== undefined && (name === 'authorization' || name.startsWith('impersonate-'));
    const options = {
      agent: agents[index],
      host: urlHost(server),
      port: server.port === '' ? defaultPort : server.port,
      method,
      path,
      headers: {
        ...endToEndHeaders(headers, (name) => ownHeaders.includes(name) || isReplaced(name)),
        ...own,
        host: server.host,
        ...(asTable && { accept: tableType }),
      },
    };
    const request = (server.protocol === 'https:' ? tlsRequest : plainRequest)(options);
    // The next request tries another API server, if there are several.
    request.once('error', () => {
      this.#server += 1;
    });
    request.once('response', ({ statusCode }) => {
      if (statusCode === 401) transport?.unauthorized();
    });
    return request;
  }
}
