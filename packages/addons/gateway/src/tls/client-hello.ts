const handshakeRecord = 22;
const recordHeaderBytes = 5;
/** The session ID's offset in a ClientHello: after the handshake header, the version and the random bytes. */
const sessionIdOffset = 38;
const serverNameExtension = 0;

/**
 * Whether a connection's first TLS record is a whole ClientHello without SNI (RFC 8446, 4.1.2).
 * @returns undefined until the record is complete
 */
export function lacksServerName(start: Buffer): boolean | undefined {
  if (start[0] !== handshakeRecord) return false;
  if (start.length < recordHeaderBytes) return undefined;
  const recordEnd = recordHeaderBytes + start.readUInt16BE(3);
  if (start.length < recordEnd) return undefined;
  const hello = start.subarray(recordHeaderBytes, recordEnd);
  try {
    const end = 4 + hello.readUIntBE(1, 3);
    let at = sessionIdOffset;
    // Skip the length-prefixed session ID, cipher suites and compression methods.
    for (const lengthBytes of [1, 2, 1]) at += lengthBytes + hello.readUIntBE(at, lengthBytes);
    for (at += 2; at < end; at += 4 + hello.readUInt16BE(at + 2))
      if (hello.readUInt16BE(at) === serverNameExtension) return false;
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false; // The ClientHello is malformed, or continues in another TLS record.
    throw error;
  }
}
