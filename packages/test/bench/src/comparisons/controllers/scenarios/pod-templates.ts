/** A pod template with one container. */
export function template(labels: Readonly<Record<string, string>>, spec: object = {}): object {
  return { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i:1' }], ...spec } };
}

/** A patch that sets the image in a workload's pod template. */
export function image(name: string): object {
  return { spec: { template: { spec: { containers: [{ name: 'c', image: name }] } } } };
}
