import { type Server, Socket } from 'node:net';
import { loadKoffi } from './load-koffi.js';

/**
 * Each accepted connection may start a TLS handshake, so a larger batch would delay established
 * connections.
 */
const connectionsPerIterationMax = 32;
/** The kernel's accept queue counts as backlogged after this many consecutive event loop iterations with a new connection. */
const backlogIterations = 4;
/** `SOCK_NONBLOCK | SOCK_CLOEXEC` */
const acceptFlags = 0o4000 | 0o2000000;

/** Returns the descriptor of a queued connection, or -1. */
type Accept = (listenerFd: number) => number;

/** The libuv handle of a server, through which `node:cluster` also delivers connections. */
interface ListenerHandle {
  readonly fd: number;
  onconnection?(status: number, connection: unknown): void;
}

let accept: Promise<Accept> | undefined;

/**
 * Keeps a busy server accepting connections.
 *
 * Node.js accepts one connection per event loop iteration, but reads from every ready socket. Under
 * load an iteration is long, so connections wait in the kernel until their clients time out. While
 * there is such a backlog, this accepts more of them with accept4(2). The server's options and its
 * `maxConnections` apply to them. It has no effect except on Linux.
 */
export function acceptInBatches(server: Server): void {
  if (process.platform !== 'linux') return;
  let hasAccepted = false;
  let isWatching = false;
  const afterIteration = async (iterations: number): Promise<void> => {
    isWatching = hasAccepted;
    if (!isWatching) return;
    if (iterations >= backlogIterations) {
      accept ??= loadAccept();
      acceptBatch(server, await accept);
    }
    hasAccepted = false;
    setImmediate(afterIteration, iterations + 1);
  };
  server.on('connection', () => {
    hasAccepted = true;
    if (!isWatching) setImmediate(afterIteration, 1);
    isWatching = true;
  });
}

function acceptBatch(server: Server, acceptOne: Accept): void {
  for (let count = 1; count < connectionsPerIterationMax; count++) {
    const listener = Reflect.get(server, '_handle') as ListenerHandle | null;
    if (listener?.onconnection === undefined) return; // the server has closed
    const fd = acceptOne(listener.fd);
    if (fd < 0) return; // the queue is empty; Node.js's next accept reports any other error
    listener.onconnection(0, Reflect.get(new Socket({ fd, readable: false }), '_handle'));
  }
}

async function loadAccept(): Promise<Accept> {
  try {
    const accept4 = (await loadKoffi()).load(null).func('int accept4(int, void *, void *, int)');
    return (listenerFd) => accept4(listenerFd, null, null, acceptFlags);
  } catch {
    return () => -1; // koffi has no binary for this platform, so report an empty queue and let Node.js accept every connection.
  }
}
