// Types that are messages in protobuf but plain values in JSON. A zero value that Go's JSON writes
// as null is null here too.
import { parseJson, timeText } from '@flotilla/api';
import { WireError, WireReader } from '@flotilla/protobuf';
import { scanJson } from '../field-validation/json-scan.js';
import { bodyDepthMax } from '../limits.js';

/** 0001-01-01T00:00:00Z, Go's zero time. */
const zeroTimeSeconds = -62_135_596_800;
/** 10000-01-01T00:00:00Z, which RFC 3339 cannot express. */
const endOfTimeSeconds = 253_402_300_800;

/** Reads an integer and truncates it to the low 32 bits, as Go does. */
export function readInt32(reader: WireReader): number {
  const value = reader.safeInteger();
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));
}

/** Decodes a timestamp to RFC 3339 text. As in JSON, a Time is truncated to seconds and a MicroTime to microseconds. */
export function readTime(bytes: Buffer, type: 'time' | 'micro-time'): string | null {
  if (bytes.length === 0) return null;
  const reader = new WireReader(bytes);
  let seconds = 0;
  let micros = 0;
  while (reader.next()) {
    if (reader.number === 1) seconds = reader.integer();
    else if (reader.number === 2 && type === 'micro-time') micros = Math.trunc(readInt32(reader) / 1_000);
    else reader.skip();
  }
  const carry = Math.floor(micros / 1e6);
  seconds += carry;
  micros -= carry * 1e6;
  if (seconds === zeroTimeSeconds && micros === 0) return null;
  if (seconds < zeroTimeSeconds || seconds >= endOfTimeSeconds) throw new WireError('a time is outside the years 1 to 9999');
  const text = timeText(seconds * 1_000);
  return type === 'time' ? text : `${text.slice(0, -1)}.${String(micros).padStart(6, '0')}Z`;
}

export function readQuantity(bytes: Buffer): string {
  const reader = new WireReader(bytes);
  let text = '0';
  while (reader.next()) {
    if (reader.number === 1) text = reader.text();
    else reader.skip();
  }
  return text;
}

export function readIntOrString(bytes: Buffer): number | string {
  const reader = new WireReader(bytes);
  let type = 0;
  let number = 0;
  let text = '';
  while (reader.next()) {
    if (reader.number === 1) type = reader.integer();
    else if (reader.number === 2) number = readInt32(reader);
    else if (reader.number === 3) text = reader.text();
    else reader.skip();
  }
  if (type !== 0 && type !== 1) throw new WireError(`an IntOrString has the unknown type ${type}`);
  return type === 1 ? text : number;
}

/**
 * Decodes the JSON text inside a RawExtension, FieldsV1 or JSON message.
 * @param depth the nesting depth of the enclosing messages, which counts toward the nesting limit
 */
export function readRawJson(bytes: Buffer, depth: number): unknown {
  const reader = new WireReader(bytes);
  let text = '';
  while (reader.next()) {
    if (reader.number === 1) text = reader.text();
    else reader.skip();
  }
  if (text === '') return null;
  checkDepth(depth + scanJson(text, bodyDepthMax).depth);
  try {
    return parseJson(text);
  } catch {
    throw new WireError('a raw extension is not JSON');
  }
}

export function checkDepth(depth: number): void {
  if (depth > bodyDepthMax) throw new WireError(`exceeded max depth of ${bodyDepthMax}`);
}
