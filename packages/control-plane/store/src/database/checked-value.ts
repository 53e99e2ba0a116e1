import { crc32 } from 'node:zlib';
import { Slabs } from '@flotilla/system';

/** A value read from the database is corrupt. */
export class DamagedValueError extends Error {
  override readonly name = 'DamagedValueError';
}

const checksumBytes = 4;
/** Holds encoded values, which live only until their batch is written to the database. */
const slabs = new Slabs();

/** Prefixes the value with a CRC-32 of its key and value. Every value is stored in this form. */
export function addChecksum(key: Uint8Array, value: Uint8Array): Uint8Array {
  const stored = slabs.take(checksumBytes + value.length);
  stored.set(value, checksumBytes);
  stored.writeUInt32BE(checksum(key, value), 0);
  return stored;
}

/**
 * Verifies the checksum of a stored value.
 * @returns a view of the value that was passed to `addChecksum`
 * @throws DamagedValueError
 */
export function verifyChecksum(key: Uint8Array, stored: Uint8Array): Uint8Array {
  const value = stored.subarray(checksumBytes);
  if (stored.length < checksumBytes || checksumOf(stored) !== checksum(key, value)) throw damaged(key);
  return value;
}

/** Reads the stored checksum without allocating a view, since this runs on every read. */
function checksumOf(stored: Uint8Array): number {
  const low = ((stored[1] ?? 0) << 16) | ((stored[2] ?? 0) << 8) | (stored[3] ?? 0);
  return (((stored[0] ?? 0) << 24) | low) >>> 0;
}

function damaged(key: Uint8Array): DamagedValueError {
  return new DamagedValueError(
    `the value of key ${Buffer.from(key).toString('hex')} in the database does not match its checksum`,
  );
}

function checksum(key: Uint8Array, value: Uint8Array): number {
  return crc32(value, crc32(key));
}
