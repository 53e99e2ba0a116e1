import type { Readable } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { ClientGoneError, type Exchange } from '../exchange.js';

/** What is sent to browsers that cannot read bytes: each message is base64 text. */
const base64Protocol = 'base64.binary.k8s.io';
const protocolsKnown: readonly string[] = ['binary.k8s.io', base64Protocol];

/** Sends a stream to clients that ask for a WebSocket: one way, an empty message first, and bytes unless they want base64. */
export class WebSocketReader {
  readonly #sockets = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: 4_096, // clients have nothing to say
    handleProtocols: (protocols) => protocolsKnown.find((protocol) => protocols.has(protocol)) ?? false,
  });

  /** Resolves when all has been sent, or the client has gone. */
  async send(exchange: Exchange, stream: Readable): Promise<void> {
    const socket = await this.#accept(exchange);
    exchange.response.statusCode = 101;
    exchange.started();
    socket.on('error', () => socket.terminate());
    socket.on('close', () => stream.destroy());
    const encoded = socket.protocol === base64Protocol;
    const message = (bytes: Buffer) => (encoded ? bytes.toString('base64') : bytes);
    try {
      await sent(socket, message(Buffer.alloc(0)));
      for await (const chunk of stream) await sent(socket, message(chunk as Buffer)); // of a stream without encoding
      socket.close(1000);
    } catch {
      socket.terminate(); // that it is not closed properly tells that there was more
    }
  }

  #accept({ upgrade }: Exchange): Promise<WebSocket> {
    return new Promise((resolve, reject) => {
      if (upgrade === undefined || upgrade.socket.destroyed) return reject(new ClientGoneError('the client disconnected'));
      // A handshake that fails is answered on the socket, which then closes.
      upgrade.socket.once('close', () => reject(new ClientGoneError('the client disconnected')));
      upgrade.detach();
      this.#sockets.handleUpgrade(upgrade.request, upgrade.socket, upgrade.head, resolve);
    });
  }
}

function sent(socket: WebSocket, message: string | Buffer): Promise<void> {
  return new Promise((resolve, reject) => socket.send(message, (error) => (error ? reject(error) : resolve())));
}
