/** Compression flag and length before each message. */
export const prefixBytes = 5;
/** The maximum message size of Kubernetes' CRI clients. */
export const messageBytesMax = 16 * 1024 * 1024;

export function frame(message: Buffer): Buffer {
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
