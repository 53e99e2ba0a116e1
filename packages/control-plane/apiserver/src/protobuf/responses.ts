import { setImmediate } from 'node:timers/promises';
import type { Definition } from '@flotilla/api';
import { WireWriter } from '@flotilla/protobuf';
import { listDecodedBytesMax, protobufListKeptBytesMax } from '../limits.js';
import { writeModel } from './encode-protobuf.js';
import { envelopeStart, type TypeMeta } from './envelope.js';

/**
 * Returns the name of the schema with which a response is encoded. For subresource and error kinds, such as
 * Scale and Status, it is the kind.
 */
export function modelOf({ kind = '' }: TypeMeta, definition?: Pick<Definition, 'kind' | 'model'>): string {
  return kind === definition?.kind ? definition.model : kind;
}

/** Encodes an object as protobuf, wrapped in Kubernetes' `runtime.Unknown` envelope. */
export function encodeObject(object: TypeMeta, model: string): Buffer {
  const writer = new WireWriter();
  writeObject(writer, object, model);
  const raw = writer.finish();
  return Buffer.concat([envelopeStart(object, raw.length), raw]);
}

function writeObject(writer: WireWriter, object: object, model: string): void {
  const fields = object as Readonly<Record<string, unknown>>; // safe cast: API objects are plain JSON records
  if (model !== 'PartialObjectMetadata') {
    writeModel(writer, fields, model);
    return;
  }
  writer.begin(1);
  writeObject(writer, fields['metadata'] ?? {}, 'ObjectMeta');
  writer.end();
}

export interface ListHead extends TypeMeta {
  readonly metadata: object;
}

/**
 * Yields a list in its envelope in pieces, and lets other requests run meanwhile.
 * @param objectOf is called for one item at a time, so that only a few are decoded at once
 */
export async function* encodeList<Item extends { readonly bytes: Uint8Array }>(
  head: ListHead,
  items: readonly Item[],
  objectOf: (item: Item) => object,
  model: string,
): AsyncGenerator<Uint8Array, undefined> {
  // The v1beta1 PartialObjectMetadataList has items as field 1 and metadata as field 2.
  const isSwapped = head.apiVersion === 'meta.k8s.io/v1beta1';
  const encode = async (batch: readonly Item[], index: number) => {
    if (index > 0) await setImmediate();
    const writer = new WireWriter();
    const write = (field: number, object: object, name: string) => {
      writer.begin(field);
      writeObject(writer, object, name);
      writer.end();
    };
    if (index === 0) write(isSwapped ? 2 : 1, head.metadata, 'ListMeta');
    for (const item of batch) write(isSwapped ? 1 : 2, objectOf(item), model);
    return writer.finish();
  };
  const batches = batchesOf(items);
  const kept: Buffer[] = [];
  let length = 0;
  for (const [index, batch] of batches.entries()) {
    const piece = await encode(batch, index);
    length += piece.length;
    if (length <= protobufListKeptBytesMax) kept.push(piece);
  }
  for (const [index, batch] of batches.entries()) {
    const piece = kept.shift() ?? (await encode(batch, index));
    yield index === 0 ? Buffer.concat([envelopeStart(head, length), piece]) : piece;
  }
  return undefined;
}

/** Splits items into at least one batch, each of which can be decoded in one turn of the event loop. */
function batchesOf<Item extends { readonly bytes: Uint8Array }>(items: readonly Item[]): readonly (readonly Item[])[] {
  const batches: Item[][] = [[]];
  let bytes = 0;
  for (const item of items) {
    if (bytes >= listDecodedBytesMax) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(item);
    bytes += item.bytes.length;
  }
  return batches;
}

/**
 * Encodes a `WatchEvent` as protobuf. Only the object inside it is wrapped in a `runtime.Unknown` envelope,
 * not the event.
 */
export function encodeWatchEvent(type: string, object: TypeMeta, model: string): Buffer {
  const writer = new WireWriter();
  writer.text(1, type);
  writer.begin(2);
  writer.bytes(1, encodeObject(object, model));
  writer.end();
  return writer.finish();
}
