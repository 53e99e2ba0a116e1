// This package is compiled without the types of Node.js and of browsers, which both have this class.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

/** An unpaired surrogate becomes U+FFFD. */
export function utf8(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** The length of the text in UTF-8 bytes. Most texts are ASCII, and need not be encoded. */
export function utf8Length(text: string): number {
  return /[\u0080-\uffff]/.test(text) ? utf8(text).length : text.length;
}
