import { type ClientHttp2Stream, constants } from 'node:http2';
import { text } from 'node:stream/consumers';
import type { Clock } from '@flotilla/base';
import type { EventStream } from './event-stream.js';
import { connectTimeoutMs } from './limits.js';
import { onLines } from './lines.js';
import { statusErrorOf } from './status.js';
import type { WatchFeed } from './watch-feed.js';

/** A watch as one of the requests of an HTTP/2 connection: lines of JSON. */
export function feedFromRequest(
  request: ClientHttp2Stream,
  clock: Clock,
  stream: EventStream,
  fail: (error: unknown) => void,
): WatchFeed {
  const cancelTimeout = clock.after(connectTimeoutMs, () => {
    request.session?.close(); // whatever is at its other end, the next watch tries a new connection
    fail(new Error(`no response within ${connectTimeoutMs} ms`));
  });
  let status: number | undefined;
  request.once('response', ({ ':status': answered = 500 }) => {
    status = answered;
    cancelTimeout(); // a watch may be silent
    if (status === 200) onLines(request, (line) => stream.push(line));
    else text(request).then((body) => stream.fail(statusErrorOf(answered, body)), fail);
  });
  request.on('error', fail);
  // Node.js tells of an 'end' when a stream breaks off, too.
  request.once('close', () => {
    cancelTimeout();
    if (request.rstCode !== constants.NGHTTP2_NO_ERROR || status === undefined)
      fail(new Error('the connection was closed unexpectedly'));
    else if (status === 200) stream.end();
  });
  return {
    pause: () => request.pause(),
    resume: () => request.resume(),
    close: () => request.close(constants.NGHTTP2_CANCEL),
  };
}
