/** The oldest supported Node.js. Version 26.1 silently cuts off zstd data. package.json and scripts/build name it too. */
export const oldestNode = '26.10';

/** @param version such as `26.15.1` */
export function isSupportedNode(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [oldestMajor = 0, oldestMinor = 0] = oldestNode.split('.').map(Number);
  return major > oldestMajor || (major === oldestMajor && minor >= oldestMinor);
}
