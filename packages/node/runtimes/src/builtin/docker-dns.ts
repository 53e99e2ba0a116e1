import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6, Server, type Socket } from 'node:net';
import type { Clock } from '@flotilla/base';
import { helperProgram } from '../helper-program.ts';
import { dockerDnsConnectionsMax, dockerDnsQueriesMax, dockerDnsTimeoutMs, programTimeoutMs } from '../limits.ts';
import { RuntimeError } from '../runtime.ts';
import { resolveAsDocker } from './docker-dns-messages.ts';
import { programEnvironment, runHostTool } from './host-tools.ts';

const program = helperProgram('docker-dns-program', import.meta.url);
const address = '127.0.0.11';
const dnsPort = 53;
/** Port 53 stays free for a service that is a DNS server itself. This one is above the range of ephemeral ports. */
const ownPort = 61_053;
const redirection = `table ip flotilla-dns
flush table ip flotilla-dns
table ip flotilla-dns {
chain output {
type nat hook output priority -100;
ip daddr ${address} udp dport ${dnsPort} dnat to ${address}:${ownPort}
ip daddr ${address} tcp dport ${dnsPort} dnat to ${address}:${ownPort}
}
}
`;

export interface DockerDnsOptions {
  /** The PID of a process in the pod's network namespace. */
  readonly holder: number;
  /** The pod's first DNS server and search domain. */
  readonly server: string;
  readonly domain: string | undefined;
  /** Opens a TCP connection from within the pod. */
  connect(port: number, host: string): Promise<Socket>;
  readonly clock: Clock;
}

interface Sockets {
  readonly udp: UdpSocket;
  readonly tcp: Server;
  readonly upstream: UdpSocket;
}

/**
 * Serves Docker's DNS address in one pod. Its clients, such as nginx, know no search domains, and cluster DNS cannot tell from
 * which namespace a query comes. Every socket is in the pod's network namespace, so the pod's NetworkPolicies apply.
 */
export class DockerDns {
  readonly #options: DockerDnsOptions;
  readonly #sockets: Sockets;
  readonly #connections = new Set<Socket>();
  /** The receivers of the responses over UDP, by the ID of their query. */
  readonly #pending = new Map<number, (response: Buffer) => void>();

  private constructor(options: DockerDnsOptions, sockets: Sockets) {
    this.#options = options;
    this.#sockets = sockets;
    const { udp, tcp, upstream } = sockets;
    // A query that is malformed or fails gets no response, so its client repeats it.
    for (const socket of [udp, tcp, upstream]) socket.on('error', () => {}).unref();

    udp.on('message', (query, client) => {
      if (this.#pending.size >= dockerDnsQueriesMax) return;
      resolveAsDocker(query, options.domain, (one) => this.#askOverUdp(one))
        .then((response) => udp.send(response, client.port, client.address))
        .catch(() => {});
    });
    upstream.on('message', (response, sender) => {
      const isFromServer = sender.address === options.server && sender.port === dnsPort;
      if (isFromServer && response.length >= 2) this.#pending.get(response.readUInt16BE(0))?.(response);
    });

    tcp.maxConnections = dockerDnsConnectionsMax;
    tcp.on('connection', (client) => void this.#serve(client).catch(() => client.destroy()));
  }

  /** @throws RuntimeError */
  static async open(options: DockerDnsOptions): Promise<DockerDns> {
    const inPod = ['--target', String(options.holder), '--net', '--'];
    await runHostTool(['nsenter', ...inPod, 'nft', '-f', '-'], { input: redirection });
    return new DockerDns(options, await openSockets(inPod, options.server));
  }

  /** The sockets would otherwise keep the pod's network namespace alive. */
  close(): void {
    for (const socket of Object.values(this.#sockets)) socket.close();
    for (const connection of this.#connections) connection.destroy();
  }

  async #askOverUdp(query: Buffer): Promise<Buffer> {
    const { clock, server } = this.#options;
    let id = randomInt(65_536);
    while (this.#pending.has(id)) id = randomInt(65_536);

    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    const cancel = clock.after(dockerDnsTimeoutMs, () => reject(new RuntimeError(`${server} did not respond`)));
    this.#pending.set(id, resolve);
    try {
      this.#sockets.upstream.send(withId(query, id), dnsPort, server);
      return withId(await promise, query.readUInt16BE(0));
    } finally {
      cancel();
      this.#pending.delete(id);
    }
  }

  async #serve(client: Socket): Promise<void> {
    client.allowHalfOpen = true;
    const server = await this.#track(client, () => this.#options.connect(dnsPort, this.#options.server));
    const responses = messagesOf(server);
    const exchange = async (query: Buffer) => {
      server.write(framed(query));
      const { value } = await responses.next();
      if (value === undefined) throw new RuntimeError(`${this.#options.server} closed the connection`);
      return value;
    };

    for await (const query of messagesOf(client)) {
      const response = framed(await resolveAsDocker(query, this.#options.domain, exchange));
      await new Promise((resolve) => client.write(response, resolve));
    }
  }

  /** Opens the client's connection to the server. Both end when one of them does, or when the client is idle. */
  async #track(client: Socket, connect: () => Promise<Socket>): Promise<Socket> {
    this.#connections.add(client);
    client.on('error', () => {}).on('close', () => this.#connections.delete(client));
    const server = await connect();
    server.on('error', () => {}).on('close', () => client.destroy());
    if (client.destroyed) server.destroy();
    client.on('close', () => server.destroy()).setTimeout(dockerDnsTimeoutMs, () => client.destroy());
    return server;
  }
}

/** Node.js cannot switch namespaces, so a short-lived process opens the sockets there. */
async function openSockets(inPod: readonly string[], server: string): Promise<Sockets> {
  const args = [...inPod, process.execPath, program, address, String(ownPort), isIPv6(server) ? 'udp6' : 'udp4'];
  const child = spawn('nsenter', args, {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    cwd: '/',
    env: programEnvironment(),
    timeout: programTimeoutMs,
  });
  const received = new Map<unknown, UdpSocket | Server>();
  child.on('message', (name, socket) => {
    if (socket instanceof UdpSocket || socket instanceof Server) received.set(name, socket);
  });
  let problem = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    problem += text;
  });
  await once(child, 'close');

  const [udp, tcp, upstream] = ['udp', 'tcp', 'upstream'].map((name) => received.get(name));
  if (udp instanceof UdpSocket && tcp instanceof Server && upstream instanceof UdpSocket) return { udp, tcp, upstream };
  for (const socket of received.values()) socket.close();
  throw new RuntimeError(`cannot listen in the pod: ${/^Error: (.*)/m.exec(problem)?.[1] ?? problem.trim()}`);
}

function withId(message: Buffer, id: number): Buffer {
  const copy = Buffer.from(message);
  copy.writeUInt16BE(id);
  return copy;
}

/** Over TCP, each message follows its length. */
function framed(message: Buffer): Buffer {
  return Buffer.concat([Buffer.of(message.length >> 8, message.length & 0xff), message]);
}

async function* messagesOf(socket: Socket): AsyncGenerator<Buffer, undefined> {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 2 && rest.length >= 2 + rest.readUInt16BE(0)) {
      const end = 2 + rest.readUInt16BE(0);
      yield rest.subarray(2, end);
      rest = rest.subarray(end);
    }
  }
}
