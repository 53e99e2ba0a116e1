import protobuf from 'protobufjs/minimal.js';

type WireErrorCode = 'illegal-tag' | 'wrong-type' | 'unknown-type' | 'truncated';

/** The bytes are not valid protobuf. */
export class WireError extends Error {
  override readonly name = 'WireError';
  readonly code: WireErrorCode | undefined;

  constructor(message?: string, options: ErrorOptions & { readonly code?: WireErrorCode } = {}) {
    super(message, options);
    this.code = options.code;
  }
}

export const wireTypes = { varint: 0, fixed64: 1, bytes: 2, startGroup: 3, endGroup: 4, fixed32: 5 } as const;

/**
 * Reads the fields of one protobuf message in order. Unlike the decoders of protobufjs, which skip a field with the wrong wire
 * type, it rejects the field as Kubernetes and etcd do. Every method throws `WireError` on malformed input.
 */
export class WireReader {
  readonly #reader: protobuf.BufferReader;
  /** The number and wire type of the current field. */
  number = 0;
  type = 0;

  constructor(bytes: Buffer) {
    this.#reader = new protobuf.BufferReader(bytes);
  }

  /** Moves to the next field; false at the end. Read or skip its value before the next call. */
  next(): boolean {
    if (this.#reader.pos >= this.#reader.len) return false;
    try {
      const tag = this.#reader.tag();
      this.type = tag & 7;
      this.number = tag >>> 3;
    } catch (error) {
      throw wireError(error);
    }
    if (this.number === 0) throw new WireError('illegal tag 0', { code: 'illegal-tag' });
    return true;
  }

  /** A signed 64-bit integer. Beyond 2^53 it loses precision: see `exactInteger`. */
  integer(): number {
    return toNumber(this.#varint());
  }

  /** A signed 32-bit integer. A larger value is truncated to its low 32 bits, as in Go. */
  int32(): number {
    return this.#varint().low | 0;
  }

  /** A signed 64-bit integer without loss of precision. */
  exactInteger(): bigint {
    return toBigInt(this.#varint());
  }

  /** A signed 64-bit integer: a number if that is exact, otherwise a bigint. */
  safeInteger(): number | bigint {
    return toSafeInteger(this.#varint());
  }

  /** The values of a repeated integer field, packed or not. Beyond 2^53 they lose precision: see `safeIntegers`. */
  integers(): number[] {
    return this.#varints().map(toNumber);
  }

  /** Like `int32`, for a repeated field, packed or not. */
  int32s(): number[] {
    return this.#varints().map(({ low }) => low | 0);
  }

  /** Like `safeInteger`, for a repeated field, packed or not. */
  safeIntegers(): (number | bigint)[] {
    return this.#varints().map(toSafeInteger);
  }

  double(): number {
    return this.#read(wireTypes.fixed64, (reader) => reader.double());
  }

  fixed64(): bigint {
    return BigInt.asUintN(64, toBigInt(this.#read(wireTypes.fixed64, (reader) => reader.fixed64())));
  }

  /** Reads a bytes field. The result is a view of the input, not a copy. */
  bytes(): Buffer {
    return this.#read(wireTypes.bytes, readBytes);
  }

  /** Reads a string field. Invalid UTF-8 becomes U+FFFD. */
  text(): string {
    return this.#read(wireTypes.bytes, readString);
  }

  skip(): void {
    const { type, number } = this;
    if (type === wireTypes.endGroup || type > wireTypes.fixed32)
      throw new WireError(`unknown wire type ${type}`, { code: 'unknown-type' });
    // Skip a varint by reading it, because `skipType` of protobufjs would accept one of any length.
    if (type === wireTypes.varint) this.#varint();
    else this.#read(type, (reader) => reader.skipType(type, 0, number));
  }

  #varint(): protobuf.Long {
    return this.#read(wireTypes.varint, readInt64);
  }

  #varints(): protobuf.Long[] {
    if (this.type === wireTypes.varint) return [this.#varint()];
    // The cast is safe, because protobufjs returns Longs if the `long` package is installed, and it always is.
    return this.#read(wireTypes.bytes, (reader) => reader.int64s()) as protobuf.Long[];
  }

  #read<T>(type: number, read: (reader: protobuf.BufferReader) => T): T {
    if (this.type !== type) throw new WireError(`wrong wire type ${this.type} for field ${this.number}`, { code: 'wrong-type' });
    try {
      return read(this.#reader);
    } catch (error) {
      throw wireError(error);
    }
  }
}

const readInt64 = (reader: protobuf.BufferReader): protobuf.Long => reader.int64();
// The cast is safe, because the result is a view of the input Buffer.
const readBytes = (reader: protobuf.BufferReader): Buffer => reader.bytes() as Buffer;
const readString = (reader: protobuf.BufferReader): string => reader.string();

function toNumber({ high, low }: protobuf.Long): number {
  return high * 2 ** 32 + (low >>> 0);
}

function toSafeInteger(long: protobuf.Long): number | bigint {
  const value = toNumber(long);
  return Number.isSafeInteger(value) ? value : toBigInt(long);
}

function toBigInt({ high, low }: protobuf.Long): bigint {
  return (BigInt(high) << 32n) | BigInt(low >>> 0);
}

/** Translates an error of protobufjs, which has no code, to the message of Go's decoders. */
function wireError(error: unknown): WireError {
  const { message } = error as Error; // The cast is safe, because protobufjs throws only Errors.
  if (error instanceof RangeError || message === 'invalid length encoding')
    return new WireError('unexpected EOF', { code: 'truncated' });
  return new WireError(/^invalid (varint|tag) encoding$/.test(message) ? 'integer overflow' : message);
}
