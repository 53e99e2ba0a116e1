import { setImmediate } from 'node:timers/promises';
import type { Definition } from '@flotilla/api';
import { WireWriter } from '@flotilla/protobuf';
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

/** Items encoded between two turns of the event loop: a few milliseconds of work for pods. */
const itemsPerPiece = 100;

export interface ListHead extends TypeMeta {
  readonly metadata: object;
}

/**
 * Encodes a list in its envelope, and lets other requests run meanwhile.
 * @param objectOf is called for one item at a time, so that only a few are decoded at once
 * @returns pieces to be sent in order
 */
export async function encodeList<Item>(
  head: ListHead,
  items: readonly Item[],
  objectOf: (item: Item) => object,
  model: string,
): Promise<readonly Buffer[]> {
  // The v1beta1 PartialObjectMetadataList has items as field 1 and metadata as field 2.
  const isSwapped = head.apiVersion === 'meta.k8s.io/v1beta1';
  const pieces: Buffer[] = [];
  let writer = new WireWriter();
  writer.begin(isSwapped ? 2 : 1);
  writeObject(writer, head.metadata, 'ListMeta');
  writer.end();
  for (const [index, item] of items.entries()) {
    if (index > 0 && index % itemsPerPiece === 0) {
      pieces.push(writer.finish());
      writer = new WireWriter();
      await setImmediate();
    }
    writer.begin(isSwapped ? 1 : 2);
    writeObject(writer, objectOf(item), model);
    writer.end();
  }
  pieces.push(writer.finish());
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  const [first = Buffer.alloc(0), ...others] = pieces;
  return [Buffer.concat([envelopeStart(head, length), first]), ...others];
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
