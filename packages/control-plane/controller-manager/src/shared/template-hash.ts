import { jsonText, type PodTemplateSpec, withSortedKeys } from '@flotilla/api';

const alphabet = 'bcdfghjklmnpqrstvwxz2456789';

/**
 * FNV-1a over the template's JSON with sorted keys. `collisions` changes the hash if a name is
 * taken.
 */
export function templateHash(template: PodTemplateSpec, collisions: number): string {
  let hash = 0x811c9dc5;
  const text = `${sortedJson(template)}${collisions === 0 ? '' : collisions}`;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193) >>> 0;
  return [...String(hash)].map((digit) => alphabet.charAt(digit.charCodeAt(0) % alphabet.length)).join('');
}

/** Serializes JSON with sorted keys, as Go does for maps. */
export function sortedJson(value: unknown): string {
  return jsonText(withSortedKeys(value));
}
