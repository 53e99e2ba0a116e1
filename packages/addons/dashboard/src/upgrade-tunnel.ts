import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { tunnel } from '@flotilla/http/streams';

/** A server that has accepted an upgrade. */
export interface UpgradeResponse {
  readonly socket: Duplex;
  /** Bytes already received from the server. */
  readonly first: Buffer;
}

/**
 * Accepts the browser's upgrade and tunnels bytes in both directions until both end.
 * @param headers of the response, `name: value`
 * @param head bytes already received from the browser
 */
export function joinUpgraded(
  client: Duplex,
  head: Buffer,
  { socket: server, first }: UpgradeResponse,
  headers: readonly string[],
): void {
  client.write(`${['HTTP/1.1 101 Switching Protocols', ...headers].join('\r\n')}\r\n\r\n`);
  client.write(first);
  server.write(head);
  void tunnel(client, server);
}

/** Rejects the browser's upgrade and closes the connection. Browsers show only the status. */
export function refuseUpgrade(client: Duplex, { statusCode = 502, statusMessage = '' }: Partial<IncomingMessage>): void {
  client.end(`HTTP/1.1 ${statusCode} ${statusMessage}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
}
