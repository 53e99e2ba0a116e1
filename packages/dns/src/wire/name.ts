/**
 * A domain name as it travels: each label after its length, the empty label of the root last, one character a byte. So it
 * needs no escapes, two equal names are equal strings, and `slice` at a label gives the parent.
 */
export type Name = string;

export const rootName: Name = '\0';
export const labelBytesMax = 63;
/** With lengths and the root. */
export const nameBytesMax = 255;

/** @param text such as `kubernetes.default.svc`, with or without a final dot @returns undefined when it is no name */
export function parseName(text: string): Name | undefined {
  const trimmed = text.endsWith('.') ? text.slice(0, -1) : text;
  if (trimmed === '') return text === '.' ? rootName : undefined;
  const labels = trimmed.split('.');
  if (!labels.every(isLabel)) return undefined;
  const name = `${labels.map(labelOf).join('')}${rootName}`;
  return name.length > nameBytesMax ? undefined : name;
}

/** As `parseName`, for a text that is known to be a name. @throws RangeError */
export function nameOf(text: string): Name {
  const name = parseName(text);
  if (name === undefined) throw new RangeError(`"${text}" is not a valid domain name`);
  return name;
}

export function isLabel(text: string): boolean {
  return text !== '' && Buffer.byteLength(text) <= labelBytesMax;
}

/** One label with its length, to be put before a name. @param text one that `isLabel` */
export function labelOf(text: string): string {
  return String.fromCharCode(Buffer.byteLength(text)) + Buffer.from(text).toString('latin1');
}

/** As people write it, with the final dot; what is not printable, and dots within labels, escaped as in zone files. */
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

/** Without their lengths, the leftmost first. @param end where to stop, such as where the cluster's domain begins */
export function labelsOf(name: Name, end = name.length - 1): string[] {
  const labels: string[] = [];
  for (let at = 0; at < end; ) {
    const next = at + 1 + name.charCodeAt(at);
    labels.push(name.slice(at + 1, next));
    at = next;
  }
  return labels;
}

/** Without its first label. */
export function parentOf(name: Name): Name {
  return name.slice(1 + name.charCodeAt(0));
}

/** Names are compared without regard to the case of ASCII letters, and of these alone (RFC 4343). */
export function lowerCase(name: Name): Name {
  return /[A-Z]/.test(name) ? name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()) : name;
}

/** Whether a name is the zone or below it, both in lower case. */
export function isWithin(name: Name, zone: Name): boolean {
  const zoneAt = name.length - zone.length;
  if (!name.endsWith(zone)) return false;
  let at = 0;
  while (at < zoneAt) at += 1 + name.charCodeAt(at);
  return at === zoneAt; // else the bytes of the zone lie within a label
}
