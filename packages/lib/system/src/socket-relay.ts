import type { Socket } from 'node:net';
import type { Clock } from '@flotilla/base';

const defaultHalfClosedQuietMs = 30_000;

/** A pair of relayed sockets. */
export interface SocketRelay {
  readonly bytesFromClient: number;
  readonly bytesFromBackend: number;
  /** Closes the client and backend sockets with a TCP RST. */
  reset(): void;
}

/**
 * Relays between two connected sockets, with backpressure, until both are closed. A FIN is
 * forwarded as a FIN, so half-closed streams work. An error or abort is forwarded as a RST, so the
 * peer cannot mistake a truncated stream for a complete one. Both sockets must have been created
 * with `allowHalfOpen`.
 * @param halfClosedQuietMs how long a half-closed connection stays open without traffic in either direction
 */
export function relaySockets(
  client: Socket,
  backend: Socket,
  clock: Clock,
  onClosed: (relayed: SocketRelay) => void,
  halfClosedQuietMs: number = defaultHalfClosedQuietMs,
): SocketRelay {
  const relayed: SocketRelay = {
    get bytesFromClient() {
      return client.bytesRead;
    },
    get bytesFromBackend() {
      return backend.bytesRead;
    },
    reset() {
      abortSocket(client);
      abortSocket(backend);
    },
  };

  let open = 2;
  let cancelHalfClosed = () => {};
  /** Closes a half-closed connection that is idle. A reader that is merely slow keeps it open. */
  const watchHalfClosed = () => {
    const seen = client.bytesRead + backend.bytesRead;
    cancelHalfClosed();
    cancelHalfClosed = clock.after(halfClosedQuietMs, () => {
      const isFlushed = client.writableLength + backend.writableLength === 0;
      if (!isFlushed || client.bytesRead + backend.bytesRead !== seen) return watchHalfClosed();
      // Close a socket that has written its whole stream without a RST, which would discard the data still in
      // the kernel's send buffer.
      for (const socket of [client, backend]) if (socket.writableEnded) socket.destroy();
      relayed.reset();
    });
  };

  for (const [side, other] of [
    [client, backend],
    [backend, client],
  ] as const) {
    side.on('error', () => abortSocket(other));
    if (side.readableEnded) watchHalfClosed();
    else side.once('end', watchHalfClosed);
    side.once('close', () => {
      if (!side.readableEnded) abortSocket(other);
      if (--open > 0) return;
      cancelHalfClosed();
      onClosed(relayed);
    });
    side.pipe(other);
  }
  return relayed;
}

/** Closes a socket immediately, with a RST if it has a TCP connection. */
export function abortSocket(socket: Socket): void {
  if (socket.destroyed) return;
  // `resetAndDestroy` would wait for a pending connection, and leak the descriptor while a FIN is being sent.
  const finUnderWay = socket.writableEnded && !socket.writableFinished;
  // It also throws for a TLS socket, whose peer notices the missing close_notify instead.
  if (socket.connecting || socket.remoteFamily === undefined || finUnderWay || 'encrypted' in socket) socket.destroy();
  else socket.resetAndDestroy();
}
