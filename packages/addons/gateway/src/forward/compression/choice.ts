import { siteCompression } from '@flotilla/api';

/** Which responses of a site are compressed. */
export type CompressionChoice = (typeof siteCompression.values)[number];

/**
 * Reads the annotation of an Ingress or route.
 * @param warn called for an invalid value, which turns compression off, because it may be a misspelled `off`
 */
export function readCompression(
  annotations: Readonly<Record<string, string>> | undefined,
  warn: (problem: string) => void,
): CompressionChoice {
  const { annotation, values } = siteCompression;
  const text = annotations?.[annotation] ?? 'assets';
  const choice = values.find((value) => value === text.trim());
  if (choice === undefined)
    warn(`${annotation} must be ${values.join(' or ')}, not ${JSON.stringify(text.slice(0, 100))}, so nothing is compressed`);
  return choice ?? 'off';
}
