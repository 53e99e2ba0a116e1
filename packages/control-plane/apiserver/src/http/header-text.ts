// These functions convert between Node.js, which treats header values as Latin-1, and Go programs, which
// treat the same bytes as UTF-8.

/** Decodes a received header value, such as a user name. */
export function fromHeader(value: string): string {
  return Buffer.from(value, 'latin1').toString('utf8');
}

/** Encodes text as the value of a header to send. */
export function toHeader(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}
