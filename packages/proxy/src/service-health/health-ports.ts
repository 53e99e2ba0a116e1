import { createServer, type Server, type ServerResponse } from 'node:http';
import { errorMessage, type Logger } from '@flotilla/base';
import { listenError } from '@flotilla/process';
import type { ServiceHealth } from './plan-service-health.js';

interface Port {
  readonly server: Server;
  health: ServiceHealth;
}

/** Answers load balancers on the health-check node ports: 200 when there are endpoints on this node, else 503. */
export class HealthPorts {
  readonly #log: Logger;
  /** By `address:port`. */
  readonly #ports = new Map<string, Port>();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Listens for exactly these. @returns false when some port cannot be had */
  async sync(wanted: readonly ServiceHealth[], addresses: readonly string[]): Promise<boolean> {
    const places = new Map<string, { readonly address: string; readonly health: ServiceHealth }>(
      wanted.flatMap((health) => addresses.map((address) => [`${address}:${health.port}`, { address, health }] as const)),
    );
    for (const [place, { server }] of this.#ports) {
      if (places.has(place)) continue;
      this.#ports.delete(place);
      end(server);
    }
    let complete = true;
    for (const [place, { address, health }] of places) {
      const port = this.#ports.get(place);
      if (port !== undefined) port.health = health;
      else if (!(await this.#open(place, address, health))) complete = false;
    }
    return complete;
  }

  close(): void {
    for (const { server } of this.#ports.values()) end(server);
    this.#ports.clear();
  }

  async #open(place: string, address: string, health: ServiceHealth): Promise<boolean> {
    const server = createServer((_request, response) => answer(port.health, response));
    const port: Port = { server, health };
    try {
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject);
        server.listen(health.port, address, resolve);
      });
    } catch (error) {
      const detail = errorMessage(listenError(error, address, health.port));
      this.#log.warn(
        { service: `${health.namespace}/${health.name}`, detail },
        'failed to listen on the healthCheckNodePort of a Service',
      );
      return false;
    }
    this.#ports.set(place, port);
    return true;
  }
}

function end(server: Server): void {
  server.close();
  server.closeAllConnections();
}

/** The same words as kube-proxy's. */
function answer({ namespace, name, localEndpoints }: ServiceHealth, response: ServerResponse): void {
  response.writeHead(localEndpoints > 0 ? 200 : 503, {
    'content-type': 'application/json',
    'x-content-type-options': 'nosniff',
    'x-load-balancing-endpoint-weight': String(localEndpoints),
  });
  response.end(JSON.stringify({ service: { namespace, name }, localEndpoints, serviceProxyHealthy: true }, undefined, '\t'));
}
