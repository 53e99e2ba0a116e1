import { connect, type Socket } from 'node:net';

/**
 * Connects to a port of this network namespace's own loopback, over IPv4 or else IPv6, as CRI runtimes do for port-forward. Nothing is read
 * before somebody asks, so that the socket can be handed to another process.
 * @throws the error of IPv4
 */
export async function connectLocalhost(port: number): Promise<Socket> {
  try {
    return await connectTo('127.0.0.1', port);
  } catch (error) {
    return connectTo('::1', port).catch(() => Promise.reject(error));
  }
}

function connectTo(host: string, port: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
    socket.pause();
    socket.once('error', reject);
    socket.once('connect', () => {
      socket.off('error', reject);
      resolve(socket);
    });
  });
}
