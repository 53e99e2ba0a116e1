import type { Cancel, Clock } from '@flotilla/base';
import type { WebSocket } from 'ws';
import { peerPingMs } from '../limits.js';

/** Pings the peer and terminates the connection if no pong arrives, so that it is redialed. */
export function watchLiveness(socket: WebSocket, clock: Clock): void {
  let answered = true;
  let cancel: Cancel = () => {};
  socket.on('pong', () => {
    answered = true;
  });
  const check = () => {
    if (!answered) {
      socket.terminate();
      return;
    }
    answered = false;
    socket.ping();
    cancel = clock.after(peerPingMs, check);
  };
  cancel = clock.after(peerPingMs, check);
  socket.on('close', () => cancel());
}
