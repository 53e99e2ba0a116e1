import { bytes, Message, one, text, WireError, type WireWriter } from '@flotilla/protobuf';

const magic = Buffer.from('k8s\0');

const typeMeta = new Message({ apiVersion: text(1), kind: text(2) });
export const rawField = 2;
/** Kubernetes' `runtime.Unknown`. */
const unknown = new Message({ typeMeta: one(1, typeMeta), raw: bytes(rawField) });

/** A protobuf-encoded object with its type. If `apiVersion` or `kind` is empty, the request URL determines it. */
export interface Envelope {
  readonly apiVersion: string;
  readonly kind: string;
  readonly raw: Buffer;
}

/**
 * Opens Kubernetes' envelope: four magic bytes and a `runtime.Unknown`.
 * @throws WireError
 */
export function openEnvelope(body: Buffer): Envelope {
  if (body.length === 0) throw new WireError('empty data');
  if (!body.subarray(0, magic.length).equals(magic)) {
    throw new WireError('provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]');
  }
  if (body.length === magic.length) throw new WireError('empty body');
  const { typeMeta: type, raw } = unknown.decode(body.subarray(magic.length));
  return { apiVersion: type?.apiVersion ?? '', kind: type?.kind ?? '', raw: Buffer.from(raw) };
}

export interface TypeMeta {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
}

/** Writes the envelope's magic bytes and type. The encoded object follows as field `rawField`. */
export function writeEnvelopeType(writer: WireWriter, { apiVersion = '', kind = '' }: TypeMeta): void {
  writer.raw(magic);
  writer.begin(1);
  if (apiVersion !== '') writer.text(1, apiVersion);
  if (kind !== '') writer.text(2, kind);
  writer.end();
}
