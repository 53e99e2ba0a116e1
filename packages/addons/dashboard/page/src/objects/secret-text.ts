/** A Secret's value as a text area holds it, which is with line feeds only. */
export interface SecretText {
  readonly text: string;
  readonly lineBreak: '\n' | '\r\n';
}

/** @returns why the value cannot be edited as text, if a text area would not return the same bytes */
export function decodeSecret(base64: string): SecretText | { readonly obstacle: string } {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const decoded = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  // Invalid UTF-8 decodes to replacement characters, which encode to other bytes.
  const isBinary = /[^\P{Cc}\t\n\r]/u.test(decoded) || encodeSecret({ text: decoded, lineBreak: '\n' }) !== base64;
  if (isBinary) return { obstacle: `Binary data of ${bytes.length} bytes` };

  const value: SecretText = { text: decoded.replace(/\r\n?/g, '\n'), lineBreak: decoded.includes('\r') ? '\r\n' : '\n' };
  return encodeSecret(value) === base64 ? value : { obstacle: 'Text with mixed line endings' };
}

export function encodeSecret({ text, lineBreak }: SecretText): string {
  const bytes = new TextEncoder().encode(text.replaceAll('\n', lineBreak));
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}
