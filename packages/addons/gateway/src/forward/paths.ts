import { posix } from 'node:path';

export const acmeChallengePrefix = '/.well-known/acme-challenge/';

/**
 * A path as nginx matches it: percent-decoded to one character per byte, with slashes merged and dot segments resolved. `//admin` and
 * `/%61dmin` thus cannot avoid the access restrictions of `/admin`.
 */
export function decodePath(path: string): string {
  return path.includes('%') || path.includes('//') || path.includes('/.') ? posix.normalize(decodeBytes(path)) : path;
}

/** Like `decodePath`, for a server to which `%2F` and empty segments are data. */
export function decodeWithinSegments(path: string): string {
  return path.split(/%2f/i).map(decodeBytes).join('%2F');
}

/** Decodes letters, digits, `-` and `_`, whose escapes mean the same to every server (RFC 3986, 6.2.2.2). */
export function decodeLetters(path: string): string {
  return path.replace(/%(?:2d|3\d|[46][1-9a-f]|[57][\da]|5f)/gi, decodeBytes);
}

function decodeBytes(text: string): string {
  return text.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

export function percentEncode(byte: string): string {
  return `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
}

export function encodeNonAscii(bytes: string): string {
  return bytes.replace(/[\x80-\xff]/g, percentEncode);
}

/** Percent-encodes part of a decoded path for use in a path or a query. */
export function encodeBytes(text: string, target: 'path' | 'query'): string {
  const unsafe = target === 'path' ? /[^\w.~!$&'()*+,;=:@/-]/g : /[^\w.~!$'()*,:@/-]/g;
  return text.replace(unsafe, percentEncode);
}

/** Text with which every match of a regular expression starts; '' if in doubt. */
export function literalPrefix(pattern: string): string {
  if (/\\Q|\[\^?]|\[:/.test(pattern)) return '';
  let depth = 0;
  let isInClass = false;
  for (const character of pattern.replace(/\\./gs, '_')) {
    if (isInClass) isInClass = character !== ']';
    else if (character === '[') isInClass = true;
    else if (character === '(') depth++;
    else if (character === ')') depth--;
    else if (character === '|' && depth === 0) return '';
  }
  return /^[\w/-]*(?![?*{])/.exec(pattern)?.[0] ?? '';
}
