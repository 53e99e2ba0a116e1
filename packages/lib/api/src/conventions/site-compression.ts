/** On an Ingress or HTTPRoute: which of its responses the gateway compresses. */
export const siteCompression = {
  annotation: 'flotilla.local/compression',
  /** `assets`, the default, is JavaScript, CSS and SVG. `text` adds HTML, JSON and other text. */
  values: ['assets', 'text', 'off'],
} as const;
