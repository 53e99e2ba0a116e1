/** Whether version `actual` is at least `wanted`. Only the major and minor numbers are compared. */
export function versionAtLeast(actual: string, wanted: string): boolean {
  const rank = (version: string) => {
    const [major = 0, minor = 0] = version.split('.').map((part) => Number.parseInt(part, 10));
    return major * 1_000 + minor;
  };
  return rank(actual) >= rank(wanted);
}
