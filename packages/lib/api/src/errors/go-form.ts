/**
 * The fields of a Kubernetes internal type, by Go name and in declaration order. Each maps to the
 * zero value printed when it is unset (null for pointers, maps and lists), or to the shape of a
 * nested struct.
 */
export interface GoShape {
  readonly [name: string]: '' | 0 | null | GoShape;
}

/**
 * Converts a value to the form in Kubernetes' error messages, which use Go field names because
 * internal types have no JSON tags.
 */
export function goForm(value: unknown, shape: GoShape[string]): unknown {
  const isStruct = typeof shape === 'object' && shape !== null;
  if (value === undefined) return isStruct ? null : shape;
  if (!isStruct) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => goForm(item, shape));
  const member = (name: string): unknown => Reflect.get(Object(value), jsonName(name));
  return Object.fromEntries(Object.entries(shape).map(([name, inner]) => [name, goForm(member(name), inner)]));
}

/** Converts a Go field name to its JSON name: `SELinuxOptions` becomes `seLinuxOptions`, and `IP` becomes `ip`. */
function jsonName(name: string): string {
  return name.replace(/^(?:[A-Z]+(?=[A-Z][a-z]|$)|[A-Z])/, (capitals) => capitals.toLowerCase());
}
