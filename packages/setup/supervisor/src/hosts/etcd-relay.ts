import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { isIP, type Server, type Socket } from 'node:net';
import { type Clock, ConfigError, urlHost } from '@flotilla/base';
import { abortSocket, connectTcp, relaySockets } from '@flotilla/system';

const connectTimeoutMs = 3_000;

/** A script that opens a listener in a host's network namespace, passes the socket to its parent process, and exits. */
const listenScript = `
const server = require('node:net').createServer().listen(Number(process.argv[2]), process.argv[1], () => {
  process.send('listening', server, () => process.exit(0));
});`;

interface Target {
  readonly host: string;
  readonly port: number;
  /** The etcd endpoint's IP address inside the cluster's network namespaces. */
  readonly inside: string;
}

export interface RelayHosts {
  /** Returns a command prefix that runs a command on a host. */
  enter(host: string): readonly string[];
  run(host: string, command: readonly string[]): Promise<void>;
}

/**
 * Lets API servers in network namespaces reach an external etcd at the URLs that this machine uses, even
 * loopback ones, so that TLS verification is unchanged. This process listens on each endpoint's address
 * inside the control planes' network namespaces, and relays to the real endpoint.
 */
export class EtcdRelay {
  readonly #targets: readonly Target[];
  readonly #clock: Clock;
  readonly #clients = new Set<Socket>();
  #servers: Server[] = [];

  constructor(endpoints: readonly string[], clock: Clock) {
    const urls = endpoints.map((endpoint) => new URL(endpoint));
    const hosts = urls.map(urlHost);
    // A host name other than localhost gets its own loopback address, which `open` adds to the hosts' /etc/hosts.
    const insideAddress = (host: string) => {
      if (isIP(host) !== 0) return host;
      return host === 'localhost' ? '127.0.0.1' : `127.255.0.${hosts.indexOf(host) + 1}`;
    };

    const targets = urls.map((url) => {
      const host = urlHost(url);
      return { host, inside: insideAddress(host), port: Number(url.port || (url.protocol === 'https:' ? 443 : 80)) };
    });
    // Two endpoints may name one address, as localhost and 127.0.0.1 do, and an address takes only one listener.
    this.#targets = [...new Map(targets.map((target) => [`${target.inside} ${target.port}`, target])).values()];
    this.#clock = clock;
  }

  /**
   * Opens the relay's listeners in each control plane's network namespace. Call it again whenever those are
   * recreated.
   * @param hostsFile where to write the hosts' /etc/hosts
   */
  async open(hosts: RelayHosts, controlPlanes: readonly string[], hostsFile: string): Promise<void> {
    this.close();
    const named = this.#targets.filter(({ inside }) => inside.startsWith('127.255.0.'));
    if (named.length > 0) {
      writeFileSync(
        hostsFile,
        named.map(({ inside, host }) => `${inside} ${host}\n`).join('') + readFileSync('/etc/hosts', 'utf8'),
      );
      // one mount is enough, because all hosts share a mount namespace
      await hosts.run(controlPlanes[0] ?? '', ['mount', '--bind', hostsFile, '/etc/hosts']);
    }

    const pairs = controlPlanes.flatMap((host) => this.#targets.map((target) => ({ host, target })));
    await Promise.all(
      pairs.map(async ({ host, target }) => {
        const isLoopback = /^(127\.|::1$)/.test(target.inside);
        if (!isLoopback) await hosts.run(host, ['ip', 'address', 'replace', target.inside, 'dev', 'lo']);
        const server = await listenInside(hosts.enter(host), target);
        this.#servers.push(server.on('connection', (client) => this.#relay(client, target)));
      }),
    );
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const client of this.#clients) abortSocket(client);
    this.#servers = [];
  }

  #relay(client: Socket, target: Target): void {
    client.allowHalfOpen = true;
    this.#clients.add(client.setNoDelay(true));
    client.once('close', () => this.#clients.delete(client)).on('error', () => client.destroy());
    connectTcp(target, connectTimeoutMs, this.#clock).then(
      (etcd) => (client.destroyed ? etcd.destroy() : relaySockets(client, etcd, this.#clock, () => {})),
      () => abortSocket(client), // the API server tries another endpoint
    );
  }
}

function listenInside([program = '', ...words]: readonly string[], { host, inside, port }: Target): Promise<Server> {
  const child = spawn(program, [...words, process.execPath, '-e', listenScript, inside, String(port)], {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let errors = '';
  child.stderr?.on('data', (text: Buffer) => {
    errors += text;
  });
  return new Promise((resolve, reject) => {
    // The cast is safe, because `listenScript` sends only its server.
    child.once('message', (_, server) => resolve(server as Server));
    child.once('error', reject).once('close', () => {
      const reason = /Error: .*/.exec(errors)?.[0] ?? errors.trim();
      reject(new ConfigError(`cannot relay to etcd at ${host}:${port} (${reason}); try --hosts=loopback`));
    });
  });
}
