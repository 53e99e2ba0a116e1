import { type Definition, type KubernetesObject, partialObjectMetadata, tableOf } from '@flotilla/api';
import type { Rendering } from '../encoding/negotiation.js';
import { includeObjectOf } from '../encoding/respond.js';
import type { Exchange } from '../http/exchange.js';
import { encodeWatchEvent, modelOf } from '../protobuf/responses.js';
import { watchEvent } from '../storage/cache-event.js';
import { encodedOnce } from '../storage/encoded-once.js';
import { headOf, peekAt } from '../storage/stored-object.js';
import type { WatchEvent } from '../storage/watch-event.js';

/** An encoded watch event. */
export type Frame = Pick<WatchEvent, 'bytes' | 'chunk'>;

type Encode<Result> = (batch: readonly WatchEvent[]) => readonly Result[];

/** Returns the function that turns a watch's events into what its client accepts. */
export function watchEncoder(exchange: Exchange, definition: Definition, rendering: Rendering): Encode<Frame> {
  const transform = transformerOf(exchange, definition, rendering);
  if (rendering.format !== 'protobuf') return transform;
  const frames: Encode<Frame> = (batch) => transform(batch).map((event) => protobufFrame(event, definition));
  if (exchange.upgrade === undefined) return frames;
  // WebSocket messages are already framed, so drop the length prefix.
  return (batch) => frames(batch).map(({ bytes, chunk }) => ({ bytes: bytes.subarray(lengthBytes), chunk }));
}

/**
 * Returns a function that converts watch events to a Table or PartialObjectMetadata if the client requested
 * one. Converted events are encoded per watcher; all watchers share unconverted ones.
 */
function transformerOf(exchange: Exchange, definition: Definition, rendering: Rendering): Encode<WatchEvent> {
  if (rendering.as === undefined) return (batch) => batch;
  const apiVersion = `meta.k8s.io/${rendering.metaVersion}`;
  if (rendering.as === 'PartialObjectMetadata') {
    return (batch) =>
      batch.map((event) => transformed(event, headOf, (object) => ({ ...partialObjectMetadata(object), apiVersion })));
  }
  const includeObject = includeObjectOf(exchange);
  let columns = true;
  return (batch) =>
    batch.map((event) =>
      transformed(event, peekAt, (object) => {
        const metadata = { resourceVersion: object.metadata.resourceVersion ?? '' };
        const options = { metadata, includeObject, columns, metaVersion: rendering.metaVersion };
        const table = { ...tableOf(definition, [object], Date.now(), options), apiVersion };
        columns = false;
        return table;
      }),
    );
}

function transformed(event: WatchEvent, decode: typeof peekAt, transform: (object: KubernetesObject) => unknown): WatchEvent {
  if (event.type === 'ERROR') return event;
  const object = transform(decode(event.encoded));
  // The cast is safe, because the object is only serialized.
  return watchEvent(event.type, encodedOnce(object as KubernetesObject));
}

/** The size of the big-endian length prefix of each protobuf event in an HTTP watch stream. */
const lengthBytes = 4;
const chunkEnd = Buffer.from('\r\n');

/** An event is encoded once for all its watchers, and the bytes are freed with it. */
const protobufFrames = new WeakMap<WatchEvent, Frame>();

function protobufFrame(event: WatchEvent, definition: Definition): Frame {
  const known = protobufFrames.get(event);
  if (known !== undefined) return known;
  const { type, object } = event;
  const message = encodeWatchEvent(type, object, type === 'ERROR' ? 'Status' : modelOf(object, definition));
  const length = Buffer.alloc(lengthBytes);
  length.writeUInt32BE(message.length);
  const size = Buffer.from(`${(lengthBytes + message.length).toString(16)}\r\n`);
  const chunk = Buffer.concat([size, length, message, chunkEnd]);
  const frame = { bytes: chunk.subarray(size.length, -chunkEnd.length), chunk };
  protobufFrames.set(event, frame);
  return frame;
}
