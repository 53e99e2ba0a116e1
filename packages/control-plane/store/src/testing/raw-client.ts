import assert from 'node:assert/strict';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders, type IncomingHttpStatusHeader } from 'node:http2';

export const put = '/etcdserverpb.KV/Put';
export const range = '/etcdserverpb.KV/Range';

/** Adds gRPC's length prefix to a hex message. `format` is the compression flag. */
export function framed(hex: string, format = 0): Buffer {
  const message = Buffer.from(hex.replaceAll(' ', ''), 'hex');
  const prefix = Buffer.alloc(5, format);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** The protobuf encoding of a request's `key` field with the value `hello`. */
export const keyHex = '0a 05 68656c6c6f';

export interface RawAnswer {
  readonly http: number | undefined;
  /** The gRPC status, if the response has one. */
  readonly code: number | undefined;
  readonly text: string;
  readonly body: Buffer;
  /** The HTTP/2 error code with which the stream was reset. */
  readonly reset: number;
}

/** A plain Node.js HTTP/2 client, for requests that no gRPC client would send. */
export class RawClient {
  readonly session: ClientHttp2Session;

  constructor(url: string) {
    this.session = connect(url);
    this.session.on('error', () => {}); // Ignore session errors, because each request reports its own failure.
  }

  /** @param headers overrides for the headers of a valid call; undefined omits a header */
  request(body: Buffer | undefined, headers: Readonly<Record<string, string | undefined>> = {}): Promise<RawAnswer> {
    const sound = { ':method': 'POST', ':path': put, 'content-type': 'application/grpc', te: 'trailers' };
    const all = Object.fromEntries(Object.entries({ ...sound, ...headers }).filter(([, value]) => value !== undefined));
    const stream = this.session.request(all, { endStream: body === undefined });
    const chunks: Buffer[] = [];
    let found: IncomingHttpHeaders & IncomingHttpStatusHeader = {};
    stream.on('response', (head) => {
      found = { ...found, ...head };
    });
    stream.on('trailers', (tail) => {
      found = { ...found, ...tail };
    });
    stream.on('data', (chunk: Buffer) => void chunks.push(chunk));
    stream.on('error', () => {}); // Ignore the error event, because the result reports the stream's RST_STREAM code in `reset`.
    stream.end(body);
    return new Promise((resolve) => {
      stream.on('close', () => {
        const code = found['grpc-status'] === undefined ? undefined : Number(found['grpc-status']);
        const text = String(found['grpc-message'] ?? '');
        resolve({ http: found[':status'], code, text, body: Buffer.concat(chunks), reset: stream.rstCode ?? 0 });
      });
    });
  }

  close(): void {
    this.session.destroy();
  }
}

export function assertOk(answer: RawAnswer): Buffer {
  assert.deepEqual([answer.http, answer.code, answer.reset], [200, 0, 0]);
  return answer.body;
}
