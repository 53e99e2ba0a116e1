/**
 * A domain name in wire format, one character per byte: length-prefixed labels, then the empty root
 * label. It needs no escapes, equal names are equal strings, and slicing at a label gives a parent.
 */
export type Name = string;

export const rootName: Name = '\0';
export const labelBytesMax = 63;
/** Includes the length bytes and the root label. */
export const nameBytesMax = 255;

/**
 * @param text such as `kubernetes.default.svc`, with or without a final dot
 * @returns undefined if the name is invalid
 */
export function parseName(text: string): Name | undefined {
  const trimmed = text.endsWith('.') ? text.slice(0, -1) : text;
  if (trimmed === '') return text === '.' ? rootName : undefined;
  const labels = trimmed.split('.');
  if (!labels.every(isLabel)) return undefined;
  const name = `${labels.map(labelOf).join('')}${rootName}`;
  return name.length > nameBytesMax ? undefined : name;
}

/**
 * Like `parseName`, for text that is known to be valid.
 * @throws RangeError
 */
export function nameOf(text: string): Name {
  const name = parseName(text);
  if (name === undefined) throw new RangeError(`"${text}" is not a valid domain name`);
  return name;
}

export function isLabel(text: string): boolean {
  return text !== '' && Buffer.byteLength(text) <= labelBytesMax;
}

/**
 * Encodes a length-prefixed label, to prepend to a name.
 * @param text must satisfy `isLabel`
 */
export function labelOf(text: string): string {
  return String.fromCharCode(Buffer.byteLength(text)) + Buffer.from(text).toString('latin1');
}

/** Formats a name with its final dot, escaping as zone files do. */
export function textOf(name: Name): string {
  if (name === rootName) return '.';
  return labelsOf(name)
    .map((label) => `${label.replace(/[^!-~]|[.\\]/g, escapeCharacter)}.`)
    .join('');
}

function escapeCharacter(character: string): string {
  if (character === '.' || character === '\\') return `\\${character}`;
  return `\\${String(character.charCodeAt(0)).padStart(3, '0')}`;
}

/**
 * Splits a name into its labels, leftmost first, without length bytes.
 * @param end the offset at which to stop, such as the start of the cluster domain
 */
export function labelsOf(name: Name, end = name.length - 1): string[] {
  const labels: string[] = [];
  for (let at = 0; at < end;) {
    const next = at + 1 + name.charCodeAt(at);
    labels.push(name.slice(at + 1, next));
    at = next;
  }
  return labels;
}

/** Removes the first label. */
export function parentOf(name: Name): Name {
  return name.slice(1 + name.charCodeAt(0));
}

/** Lowercases only ASCII letters, as DNS name comparison requires (RFC 4343). */
export function lowerCase(name: Name): Name {
  return /[A-Z]/.test(name) ? name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()) : name;
}

/** Whether a name is the zone or below it, both in lower case. */
export function isWithin(name: Name, zone: Name): boolean {
  const zoneAt = name.length - zone.length;
  if (!name.endsWith(zone)) return false;
  let at = 0;
  while (at < zoneAt) at += 1 + name.charCodeAt(at);
  return at === zoneAt; // The matching suffix must start at a label boundary.
}
