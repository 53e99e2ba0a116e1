import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';

/** The error of an HTTP/1.1 server's 'clientError' event. */
interface ClientError extends Error {
  readonly code?: string;
  readonly rawPacket?: Buffer;
  readonly bytesParsed?: number;
}

const statusByCode: Readonly<Record<string, number>> = {
  ERR_HTTP_REQUEST_TIMEOUT: 408,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  HPE_HEADER_OVERFLOW: 431,
};

/**
 * Closes an HTTP/1.1 connection whose request cannot be parsed.
 * @param unfinished the connection's responses in progress, oldest first; undefined if it has had no request
 */
export function closeOnClientError(error: ClientError, socket: Duplex, unfinished: readonly ServerResponse[] | undefined): void {
  // The parser repeats its error for each chunk that arrives while the rejection is being sent.
  if (socket.writableEnded && !socket.writableFinished) return;

  // A client repeats a request whose reused connection closes without a response. `escapeFirstTarget` then gets to see it.
  const needsNewConnection = unfinished !== undefined && isNonAsciiTarget(error);
  const isInsideResponse = unfinished?.[0]?.headersSent === true;
  if (!socket.writable || needsNewConnection || isInsideResponse) {
    socket.destroy();
    return;
  }

  // Wait for the write, which TLS may have queued behind its handshake. `StalledReaders` bounds the wait.
  const status = statusByCode[error.code ?? ''] ?? 400;
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`, () => socket.destroy());
}

function isNonAsciiTarget({ code, rawPacket, bytesParsed = 0 }: ClientError): boolean {
  return code === 'HPE_INVALID_URL' && (rawPacket?.[bytesParsed] ?? 0) > 127;
}
