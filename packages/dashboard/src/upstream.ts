import { type ClientRequest, type IncomingHttpHeaders, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { urlHost } from '@flotilla/base';
import type { ConnectionConfig } from '@flotilla/client';
import { endToEndHeaders } from '@flotilla/http';

/** They say who somebody is to this server alone. */
const ownHeaders: readonly string[] = ['host', 'cookie', 'origin', 'referer'];
const tableType = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

/** A path of the API under `/k8s/`, or under `/table/` for those who cannot say that they want a table. */
const apiPaths = /^\/(k8s|table)(\/.*)$/;

/** What of this server's paths the API servers answer. */
export function apiPathOf(url: string): { readonly path: string; readonly asTable: boolean } | undefined {
  const match = apiPaths.exec(url);
  return match === null ? undefined : { path: match[2] ?? '/', asTable: match[1] === 'table' };
}

/**
 * The API servers, as whoever asks. This process has rights of its own, which never go along: of its credentials only the authority that it
 * trusts is used.
 */
export class Upstream {
  readonly #connection: ConnectionConfig;
  #server = 0;

  constructor(connection: ConnectionConfig) {
    this.#connection = connection;
  }

  /** For a client in somebody's name. */
  connectionAs(token: string): ConnectionConfig {
    const { servers, ca, serverName, insecureSkipTlsVerify } = this.#connection;
    return {
      servers,
      token,
      ...(ca !== undefined && { ca }),
      ...(serverName !== undefined && { serverName }),
      ...(insecureSkipTlsVerify !== undefined && { insecureSkipTlsVerify }),
    };
  }

  /** Begins a request; its body, and what becomes of the answer, are the caller's. */
  open(method: string, url: string, headers: IncomingHttpHeaders): ClientRequest {
    const { servers, ca, serverName, insecureSkipTlsVerify } = this.#connection;
    const server = new URL(servers[this.#server % servers.length] ?? '');
    const { path, asTable } = apiPathOf(url) ?? { path: '/', asTable: false };
    const options = {
      host: urlHost(server),
      port: server.port === '' ? (server.protocol === 'https:' ? 443 : 80) : server.port,
      method,
      path,
      headers: {
        ...endToEndHeaders(headers, (name) => ownHeaders.includes(name)),
        host: server.host,
        ...(asTable && { accept: tableType }),
      },
    };
    const request =
      server.protocol === 'https:'
        ? tlsRequest({
            ...options,
            ...(ca !== undefined && { ca }),
            ...(serverName !== undefined && { servername: serverName }),
            rejectUnauthorized: insecureSkipTlsVerify !== true,
          })
        : plainRequest(options);
    // The next one asks another server, if there are several.
    request.once('error', () => {
      this.#server += 1;
    });
    return request;
  }
}
