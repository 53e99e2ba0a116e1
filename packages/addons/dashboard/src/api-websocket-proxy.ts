import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { joinUpgraded, refuseUpgrade } from './upgrade-tunnel.ts';
import type { Upstream } from './upstream.ts';

/** Browsers cannot set WebSocket headers, so Kubernetes accepts the token as a subprotocol. */
const bearerPrefix = 'base64url.bearer.authorization.k8s.io.';
/**
 * A placeholder subprotocol for API endpoints that define none. Browsers require the handshake response to
 * select one of the subprotocols that they offered.
 */
const plainProtocol = 'flotilla.local';

/** Proxies a WebSocket to the API server: a watch, logs or exec. */
export async function proxyWebSocket(upstream: Upstream, request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
  const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((name) => name.trim());
  const bearer = offered.find((name) => name.startsWith(bearerPrefix));
  const protocols = offered.filter((name) => name !== '' && name !== bearer && name !== plainProtocol);

  const { 'sec-websocket-protocol': _, ...headers } = request.headers;
  const outgoing = await upstream.open('GET', request.url ?? '/', {
    ...headers,
    ...(protocols.length > 0 && { 'sec-websocket-protocol': protocols.join(', ') }),
    ...(bearer !== undefined && {
      authorization: `Bearer ${Buffer.from(bearer.slice(bearerPrefix.length), 'base64url').toString()}`,
    }),
  });
  outgoing.setHeader('connection', 'Upgrade');
  outgoing.setHeader('upgrade', 'websocket');
  client.once('error', () => outgoing.destroy());
  client.once('close', () => outgoing.destroy());

  outgoing.once('upgrade', (response, server, first) => {
    const chosen = response.headers['sec-websocket-protocol'] ?? (offered.includes(plainProtocol) ? plainProtocol : undefined);
    const lines = ['Connection: Upgrade', 'Upgrade: websocket'];
    for (const name of ['sec-websocket-accept', 'sec-websocket-extensions']) {
      if (response.headers[name] !== undefined) lines.push(`${name}: ${String(response.headers[name])}`);
    }
    if (chosen !== undefined) lines.push(`sec-websocket-protocol: ${chosen}`);
    joinUpgraded(client, head, { socket: server, first }, lines);
  });
  outgoing.once('response', (response) => {
    // Scripts cannot read why an upgrade was rejected, so the dashboard repeats the request over HTTP.
    refuseUpgrade(client, response);
    response.resume();
  });

  outgoing.once('error', () => client.destroy());
  // The browser may have left while a credential plugin ran.
  if (client.destroyed) outgoing.destroy();
  else outgoing.end();
}
