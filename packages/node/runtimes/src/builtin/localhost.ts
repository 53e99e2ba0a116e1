import { connect, type Socket } from 'node:net';

/**
 * Connects to a loopback port in this network namespace, over IPv4 and then IPv6, as CRI runtimes
 * do for port-forward. The socket is paused, so that it can be passed to another process.
 * @throws the IPv4 error if both fail
 */
export async function connectLocalhost(port: number): Promise<Socket> {
  try {
    return await connectTo('127.0.0.1', port);
  } catch (error) {
    return connectTo('::1', port).catch(() => Promise.reject(error));
  }
}

/** Like `connectLocalhost`, for one address. */
export function connectTo(host: string, port: number): Promise<Socket> {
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
