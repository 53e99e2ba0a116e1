import { type Agent, type ClientRequest, type IncomingHttpHeaders, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { urlHost } from '@flotilla/base';
import { type ConnectionConfig, dialOptionsOf } from '@flotilla/client';
import { endToEndHeaders } from '@flotilla/http';
import { nodeAgent } from '@flotilla/http/dial';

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

/**
 * Sends requests to the API servers as the calling user. The dashboard's own credentials are never
 * sent; only its servers and TLS verification settings are used.
 */
export class Upstream {
  readonly #connection: ConnectionConfig;
  /** One per server. */
  readonly #agents: readonly Agent[];
  #server = 0;

  constructor({ servers, ca, serverName, insecureSkipTlsVerify, proxyUrl }: ConnectionConfig) {
    this.#connection = {
      servers,
      ...(ca !== undefined && { ca }),
      ...(serverName !== undefined && { serverName }),
      ...(insecureSkipTlsVerify !== undefined && { insecureSkipTlsVerify }),
      ...(proxyUrl !== undefined && { proxyUrl }),
    };
    const options = dialOptionsOf(this.#connection);
    this.#agents = servers.map((server) => nodeAgent(new URL(server), options, { keepAlive: true, timeout: idleConnectionMs }));
  }

  /** The connection settings for a client that authenticates with a user's token. */
  connectionAs(token: string): ConnectionConfig {
    return { ...this.#connection, token };
  }

  /** Starts a request. The caller writes its body and handles the response. */
  open(method: string, url: string, headers: IncomingHttpHeaders): ClientRequest {
    const { servers } = this.#connection;
    const index = this.#server % servers.length;
    const server = new URL(servers[index] ?? '');
    const { path, asTable } = apiPathOf(url) ?? { path: '/', asTable: false };
    const defaultPort = server.protocol === 'https:' ? 443 : 80;
    const options = {
      host: urlHost(server),
      port: server.port === '' ? defaultPort : server.port,
      method,
      path,
      headers: {
        ...endToEndHeaders(headers, (name) => ownHeaders.includes(name)),
        host: server.host,
        ...(asTable && { accept: tableType }),
      },
    };
    const request = (server.protocol === 'https:' ? tlsRequest : plainRequest)({ ...options, agent: this.#agents[index] });
    // The next request tries another API server, if there are several.
    request.once('error', () => {
      this.#server += 1;
    });
    return request;
  }
}
