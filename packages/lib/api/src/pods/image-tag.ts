const host = '(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])';
const domain = `(?:${host}(?:\\.${host})*|\\[[a-fA-F0-9:]+\\])(?::\\d+)?`;
const component = '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*';
const tag = '\\w[\\w.-]{0,127}';
const digest = '[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}';
const reference = new RegExp(`^(?:${domain}/)?${component}(?:/${component})*(?::(${tag}))?(?:@(${digest}))?$`);

/**
 * Whether an image's tag is `latest`, or it has neither tag nor digest. False for an invalid
 * reference.
 */
export function hasLatestTag(image: string): boolean {
  const match = reference.exec(image);
  // 64 hexadecimal digits are the ID of a local image, which cannot be pulled.
  if (match === null || /^[a-f0-9]{64}$/.test(image)) return false;
  const [, named, pinned] = match;
  return named === 'latest' || (named === undefined && pinned === undefined);
}
