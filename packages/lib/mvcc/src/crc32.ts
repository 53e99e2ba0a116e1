const castagnoli = 0x82f63b78; // reversed polynomial of CRC-32C, the one etcd uses

/** Eight lookup tables for slicing-by-8, in a row: table n holds the CRC of a byte followed by n zero bytes. */
const tables = new Int32Array(8 * 256).map((_, i) => afterBits(i & 0xff, 8 * ((i >>> 8) + 1)));

function afterBits(byte: number, bits: number): number {
  let crc = byte;
  for (let bit = 0; bit < bits; bit++) crc = crc & 1 ? (crc >>> 1) ^ castagnoli : crc >>> 1;
  return crc;
}

/**
 * Updates a running CRC-32C with `bytes`.
 * @param crc the previous result, or 0 to start
 */
export function crc32c(crc: number, bytes: Uint8Array): number {
  const { length } = bytes;
  const view = new DataView(bytes.buffer, bytes.byteOffset, length);
  let c = ~crc;
  let i = 0;
  for (; i + 8 <= length; i += 8) {
    const low = c ^ view.getInt32(i, true);
    const high = view.getInt32(i + 4, true);
    c = lookUp(7, low) ^ lookUp(6, low >>> 8) ^ lookUp(5, low >>> 16) ^ lookUp(4, low >>> 24);
    c ^= lookUp(3, high) ^ lookUp(2, high >>> 8) ^ lookUp(1, high >>> 16) ^ lookUp(0, high >>> 24);
  }
  for (; i < length; i++) c = lookUp(0, c ^ view.getUint8(i)) ^ (c >>> 8);
  return ~c >>> 0;
}

/** Looks up the lowest byte of `bits`. */
function lookUp(table: number, bits: number): number {
  return tables[table * 256 + (bits & 0xff)] ?? 0;
}
