import { type Readable, Writable } from 'node:stream';
import { resourceTypes, type Status } from '@flotilla/api';
import type { WebSocket } from 'ws';
import type { ApiClient } from '../api-client.ts';
import { commandPingMs, inputMessageBytesMax } from '../limits.ts';
import { resourcePath } from '../resource-type.ts';
import { ConnectionError } from '../transport/connection-error.ts';

export interface ContainerName {
  readonly namespace: string;
  readonly pod: string;
  /** May be left out if the pod has only one. */
  readonly container?: string | undefined;
}

/** A terminal's size, as `tty.WriteStream` reports it. */
interface Terminal {
  readonly columns: number;
  readonly rows: number;
  on(event: 'resize', listener: () => void): unknown;
  off(event: 'resize', listener: () => void): unknown;
}

/** The caller keeps its streams: none is ended or destroyed. */
export interface CommandStreams {
  /** Its end is passed on. Its failure fails the call. */
  readonly stdin?: Readable | undefined;
  readonly stdout: Writable;
  readonly stderr: Writable;
  /** Gives the command a terminal that follows this one's size. All its output then goes to `stdout`. */
  readonly terminal?: Terminal | undefined;
  /** Closes the connection. The command's input ends, but the command may keep running. */
  readonly signal?: AbortSignal | undefined;
}

/** The first byte of each message. `close` is followed by the number of the channel that ends. */
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4, close: 255 } as const;

/**
 * Runs a command in a running container, without a shell.
 * @returns its exit code, once all its output has been written
 * @throws StatusError if the request is refused, ConnectionError if the connection is lost, Error if the command cannot start,
 *   the error of a stream that fails, or the signal's reason
 */
export function execInPod(
  client: ApiClient,
  target: ContainerName,
  command: readonly string[],
  streams: CommandStreams,
): Promise<number> {
  return converse(client, pathOf(target, 'exec', command, streams), streams);
}

/** Connects to a container's main process until it ends. Its exit code is in the pod's status. Throws like `execInPod`. */
export async function attachToPod(client: ApiClient, target: ContainerName, streams: CommandStreams): Promise<void> {
  await converse(client, pathOf(target, 'attach', [], streams), streams);
}

function pathOf(target: ContainerName, subresource: string, command: readonly string[], streams: CommandStreams): string {
  const query = new URLSearchParams({ stdout: 'true', [streams.terminal === undefined ? 'stderr' : 'tty']: 'true' });
  if (streams.stdin !== undefined) query.set('stdin', 'true');
  if (target.container !== undefined) query.set('container', target.container);
  for (const word of command) query.append('command', word);
  return `${resourcePath(resourceTypes.pods, target.namespace, target.pod, subresource)}?${query}`;
}

async function converse(client: ApiClient, pathAndQuery: string, streams: CommandStreams): Promise<number> {
  const { stdin, stdout, stderr, terminal, signal = new AbortController().signal } = streams;
  using cleanup = new DisposableStack();
  const failed = Promise.withResolvers<never>();
  failed.promise.catch(() => {}); // reported below, once the connection is open
  for (const stream of [stdin, stdout, stderr]) {
    if (stream?.errored) throw stream.errored;
    stream?.on('error', failed.reject);
    cleanup.defer(() => void stream?.off('error', failed.reject));
  }

  const { openCommandSocket } = await import('./command-socket.ts'); // loaded lazily to save memory
  const { socket, server } = await openCommandSocket(client, pathAndQuery, signal);
  cleanup.defer(() => socket.terminate());
  const abort = () => failed.reject(signal.reason);
  signal.addEventListener('abort', abort);
  cleanup.defer(() => signal.removeEventListener('abort', abort));
  signal.throwIfAborted();

  // Pings keep a proxy from closing an idle connection. No pong is expected, since a node stops reading while the command does.
  const ping = () => {
    socket.ping();
    cancelPing = client.clock.after(commandPingMs, ping);
  };
  let cancelPing = client.clock.after(commandPingMs, ping);
  cleanup.defer(() => cancelPing());

  if (terminal !== undefined) {
    const resize = () => send(socket, channels.resize, JSON.stringify({ Width: terminal.columns, Height: terminal.rows }));
    terminal.on('resize', resize);
    cleanup.defer(() => void terminal.off('resize', resize));
    resize();
  }
  if (stdin !== undefined) {
    const input = stdin.pipe(inputOf(socket));
    cleanup.defer(() => void stdin.unpipe(input));
  }

  const status = await Promise.race([failed.promise, receive(socket, streams)]);
  if (status === '') throw new ConnectionError(server, true, 'the connection was lost before the command ended');
  return exitCodeOf(JSON.parse(status));
}

/** Send errors are ignored: the command may end without reading its input, and a lost connection shows as a missing status. */
function send(socket: WebSocket, channel: number, data: Buffer | string, sent?: () => void): void {
  socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(data)]), () => sent?.());
}

function inputOf(socket: WebSocket): Writable {
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      let rest = chunk;
      for (; rest.length > inputMessageBytesMax; rest = rest.subarray(inputMessageBytesMax))
        send(socket, channels.stdin, rest.subarray(0, inputMessageBytesMax));
      send(socket, channels.stdin, rest, done);
    },
    final: (done) => send(socket, channels.close, Buffer.of(channels.stdin), done),
  });
}

/** @returns the text of the status channel, when the connection has closed and all output is written */
function receive(socket: WebSocket, { stdout, stderr }: CommandStreams): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const status: Buffer[] = [];
  let unwritten = 0;
  let isClosed = false;
  const advance = () => {
    if (unwritten > 0) return;
    if (isClosed) resolve(Buffer.concat(status).toString());
    else socket.resume();
  };

  socket.on('message', (message: Buffer) => {
    const data = message.subarray(1);
    if (message[0] === channels.status) status.push(data);
    if (data.length === 0 || (message[0] !== channels.stdout && message[0] !== channels.stderr)) return;

    unwritten++;
    const hasRoom = (message[0] === channels.stdout ? stdout : stderr).write(data, (error) => {
      if (error) reject(error);
      unwritten--;
      advance();
    });
    if (!hasRoom) socket.pause();
  });
  socket.once('close', () => {
    isClosed = true;
    advance();
  });
  socket.resume();
  return promise;
}

function exitCodeOf({ status, reason, message, details }: Status): number {
  if (status === 'Success') return 0;
  const code = details?.causes?.find((cause) => cause.reason === 'ExitCode')?.message;
  if (reason === 'NonZeroExitCode' && code !== undefined) return Number(code);
  throw new Error(message?.replace(/^Internal error occurred: /, ''));
}
