// Serves HTTP/1.1 on port 8000 and HTTP/2 on port 8001. It discards uploads, and responds to /N with N bytes.
import { createServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { Readable, Writable } from 'node:stream';

/** Large enough that the pod's own flow control limits no transfer. */
const windowBytes = 2 ** 26;

function serve(request: Readable & { readonly url?: string | undefined }, response: Writable): void {
  request.resume().once('end', () => response.end(Buffer.alloc(Number(request.url?.slice(1)) || 0)));
}

createServer(serve).listen(8_000);
createHttp2Server({ settings: { initialWindowSize: windowBytes }, maxSessionMemory: 4_096 }, serve)
  .on('session', (session) => session.setLocalWindowSize(windowBytes))
  .listen(8_001);
