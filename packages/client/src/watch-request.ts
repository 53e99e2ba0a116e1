import { type ClientHttp2Stream, constants } from 'node:http2';
import { text } from 'node:stream/consumers';
import type { EventStream } from './event-stream.js';
import { onLines } from './lines.js';
import { statusErrorOf } from './status.js';
import type { WatchFeed } from './watch-feed.js';

/** A watch as one of the requests of an HTTP/2 connection: lines of JSON. */
export function feedFromRequest(request: ClientHttp2Stream, stream: EventStream, fail: (error: unknown) => void): WatchFeed {
  let status: number | undefined;
  request.once('response', ({ ':status': answered = 500 }) => {
    status = answered;
    if (status === 200) onLines(request, (line) => stream.push(line));
    else text(request).then((body) => stream.fail(statusErrorOf(answered, body)), fail);
  });
  request.on('error', fail);
  // Node.js tells of an 'end' when a stream breaks off, too.
  request.once('close', () => {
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
