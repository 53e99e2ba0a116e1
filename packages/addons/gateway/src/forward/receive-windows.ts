import type { Http2Session, Http2Stream } from 'node:http2';
import type { Cancel, Clock } from '@flotilla/base';
import { SlotSet } from './slot-set.ts';

const mebibyte = 2 ** 20;
/** The protocol's default, with which every connection starts. */
export const initialWindowSize = 65_535;
/** A window is renewed once half of it is used, so this keeps the 4 MiB of Linux's largest send buffer in flight. */
const windowBytesMax = 8 * mebibyte;
/** Twice as fast as TCP's slow start, so that the window stays ahead of it. */
const growthFactor = 4;
/** The window that each millisecond of round trip needs at 1 Gbit/s. A nearby peer gains nothing from more. */
const windowBytesPerMs = 250_000;
/** Node.js renews this window as data arrives, read or not, up to `sessionMegabytesMax`. So a stalled stream cannot use it up. */
const connectionWindowBytes = 2 * windowBytesMax;
/** What a stream can hold without a wider window: that window, Node's read buffer, and the frame that overfills it. */
const ordinaryBufferBytes = 3 * initialWindowSize;
export const backlogCheckMs = 100;
/** How long a connection counts as busy after it has used half of its window. */
export const busyMs = 5_000;

/** Limits of the backlog: the unread bytes that all streams hold because of wider windows. */
interface BacklogLimits {
  /** Above this, no window grows, and the connections that hold a backlog return to the initial window. */
  readonly softBytes: number;
  /** Above this, the fullest streams are reset. A smaller window binds a peer only once the peer has acknowledged it. */
  readonly hardBytes: number;
}

interface Connection {
  readonly session: Http2Session;
  readonly streams: SlotSet<Http2Stream>;
  windowBytes: number;
  /** The shortest that was measured. */
  roundTripMs: number;
  isResizing: boolean;
  busyUntilMs: number;
}

/** Call it for each stream that may receive a body, before the body is read. */
export type TrackStream = (stream: Http2Stream) => void;

/**
 * Sizes HTTP/2 flow-control windows. A peer can send one window per round trip, and a stream whose reader stalls holds one
 * window in memory. So windows grow only for distant peers whose data is being read, and only while memory allows.
 * Node.js has one window size for all streams of a connection.
 */
export class ReceiveWindows {
  readonly #clock: Clock;
  readonly #limits: BacklogLimits;
  /** The connections that have ever been busy. No other can hold a backlog. */
  readonly #watched = new Set<Connection>();
  readonly #busy = new Set<Connection>();
  #isFull = false;
  #cancelCheck: Cancel | undefined;

  constructor(clock: Clock, limits: BacklogLimits = { softBytes: 64 * mebibyte, hardBytes: 256 * mebibyte }) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Takes charge of a session that was created with `initialWindowSize`. */
  manage(session: Http2Session): TrackStream {
    const streams = new SlotSet<Http2Stream>();
    const connection = {
      session,
      streams,
      windowBytes: initialWindowSize,
      roundTripMs: Infinity,
      isResizing: false,
      busyUntilMs: 0,
    };

    const openWindow = () => session.destroyed || session.setLocalWindowSize(connectionWindowBytes);
    if (session.connecting) session.once('connect', openWindow);
    else openWindow();

    session.once('close', () => this.#remove(connection));
    return (stream) => this.#track(connection, stream);
  }

  #track(connection: Connection, stream: Http2Stream): void {
    stream.on('close', connection.streams.add(stream));

    let readBytes = 0;
    const onRead = (chunk: Buffer) => {
      readBytes += chunk.length;
      if (readBytes < connection.windowBytes / 2 || connection.isResizing) return;
      readBytes = 0;
      // A stream with a backlog waits for its reader, not for its window.
      if (backlogOf(stream) === 0) this.#widen(connection);
    };
    // Listening any earlier would start the flow of data before the stream has its reader.
    stream.once('resume', () => stream.on('data', onRead));
  }

  #widen(connection: Connection): void {
    if (this.#isFull || connection.session.destroyed) return;
    if (this.#watched.size === 0) this.#cancelCheck = this.#clock.after(backlogCheckMs, this.#check);
    this.#watched.add(connection);
    connection.busyUntilMs = this.#clock.monotonicMs() + busyMs;
    this.#busy.add(connection);

    // All busy connections can stall together, as when their pod hangs, and what they have sent by then still arrives.
    const shareBytes = this.#limits.softBytes / this.#busy.size;
    const usefulBytes = connection.roundTripMs * windowBytesPerMs;
    const bytes = Math.floor(Math.min(connection.windowBytes * growthFactor, windowBytesMax, shareBytes, usefulBytes));
    if (bytes > connection.windowBytes) resize(connection, bytes);
  }

  #remove(connection: Connection): void {
    this.#watched.delete(connection);
    this.#busy.delete(connection);
    if (this.#watched.size > 0) return;
    this.#cancelCheck?.();
    this.#isFull = false;
  }

  /** This polls, because a paused stream emits no event when data arrives. */
  readonly #check = (): void => {
    this.#cancelCheck = this.#clock.after(backlogCheckMs, this.#check);
    const nowMs = this.#clock.monotonicMs();
    for (const connection of this.#busy) if (connection.busyUntilMs <= nowMs) this.#busy.delete(connection);

    const backlogs = this.#backlogs();
    let totalBytes = backlogs.reduce((sum, { bytes }) => sum + bytes, 0);
    this.#isFull = totalBytes > this.#limits.softBytes;
    if (!this.#isFull) return;

    for (const { connection } of backlogs) resize(connection, initialWindowSize);

    for (const { stream, bytes } of backlogs.sort((a, b) => b.bytes - a.bytes)) {
      if (totalBytes <= this.#limits.hardBytes) break;
      stream.destroy(new Error('the gateway holds too much unread HTTP/2 data, and this stream held the most'));
      totalBytes -= bytes;
    }
  };

  #backlogs(): { connection: Connection; stream: Http2Stream; bytes: number }[] {
    const backlogs = [];
    for (const connection of this.#watched)
      for (const stream of connection.streams.items()) {
        const bytes = backlogOf(stream);
        if (bytes > 0) backlogs.push({ connection, stream, bytes });
      }
    return backlogs;
  }
}

function backlogOf(stream: Http2Stream): number {
  return Math.max(0, stream.readableLength - ordinaryBufferBytes);
}

/** The acknowledgement measures the round trip. A PING would too, but gRPC servers disconnect clients that send many. */
function resize(connection: Connection, windowBytes: number): void {
  if (connection.isResizing || connection.windowBytes === windowBytes || connection.session.destroyed) return;
  connection.isResizing = true;
  connection.windowBytes = windowBytes;
  connection.session.settings({ initialWindowSize: windowBytes }, (error, _settings, durationMs) => {
    connection.isResizing = false;
    if (error === null) connection.roundTripMs = Math.min(connection.roundTripMs, durationMs);
  });
}
