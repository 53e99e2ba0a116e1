import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import type { Cancel, Clock, Logger } from '@flotilla/base';

/** A UDP client's session is closed after this long without traffic in either direction. */
const idleMs = 60_000;
/** Concurrent sessions per port. Beyond that, the least recently used one is closed. */
const sessionsMax = 1_000;
/** Datagrams that may wait in a socket's send queue. More are dropped. */
const queuedMax = 256;

interface Target {
  /** An IP address. */
  readonly host: string;
  readonly port: number;
}

interface Session {
  readonly socket: Socket;
  readonly target: Target;
  /** The datagrams that wait for the socket to connect; undefined afterwards. */
  early: Buffer[] | undefined;
  cancelIdle: Cancel;
}

/**
 * Relays UDP through one upstream socket per client, so that replies reach the right client.
 * @param targetFor picks the target of each datagram, given that of the client's session; undefined drops the datagram
 * @param onReply gets the target, as `targetFor` returned it, of each datagram that comes back
 * @returns a function that closes the port
 */
export function relayDatagrams(
  listener: Socket,
  targetFor: (current: Target | undefined) => Target | undefined,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  onReply?: (target: Target) => void,
): () => void {
  /** By client address and port, least recently used first. */
  const sessions = new Map<string, Session>();
  const close = (key: string) => {
    const session = sessions.get(key);
    sessions.delete(key);
    session?.cancelIdle();
    session?.socket.close();
  };

  const markUsed = (key: string, session: Session) => {
    sessions.delete(key);
    sessions.set(key, session);
    session.cancelIdle();
    session.cancelIdle = clock.after(idleMs, () => close(key));
  };

  const open = (key: string, from: RemoteInfo, target: Target): Session => {
    const [oldest = ''] = sessions.keys();
    if (sessions.size >= sessionsMax) close(oldest);
    const socket = createSocket(isIPv6(target.host) ? 'udp6' : 'udp4');
    const session: Session = { socket, target, early: [], cancelIdle: () => {} };
    const isOpen = () => sessions.get(key) === session;

    socket.on('message', (data) => {
      markUsed(key, session); // a reply counts as activity: some clients only listen
      onReply?.(target);
      if (listener.getSendQueueCount() < queuedMax) listener.send(data, from.port, from.address);
    });
    // After an error such as ICMP unreachable, the client's next datagram picks a target again.
    socket.on('error', () => isOpen() && close(key));
    socket.once('connect', () => {
      if (isOpen()) for (const data of session.early ?? []) socket.send(data);
      session.early = undefined;
    });
    socket.connect(target.port, target.host);
    return session;
  };

  listener.on('message', (data: Buffer, from: RemoteInfo) => {
    if (from.port === 0) return; // replying to this port would throw
    const key = `${from.address}:${from.port}`;
    const current = sessions.get(key)?.target;
    const target = targetFor(current);
    if (target?.host !== current?.host || target?.port !== current?.port) close(key);
    if (target === undefined) return;

    const session = sessions.get(key) ?? open(key, from, target);
    markUsed(key, session);
    if (session.early !== undefined) session.early.push(data);
    else if (session.socket.getSendQueueCount() < queuedMax) session.socket.send(data);
  });
  listener.on('error', (error) => log.warn({ err: error }, 'socket error on a UDP port'));

  return () => {
    for (const key of [...sessions.keys()]) close(key);
    listener.close();
  };
}
