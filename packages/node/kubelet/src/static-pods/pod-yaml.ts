import { modelSchema, type Schema } from '@flotilla/api';
import { isStringInYaml12, parseManifestDocuments } from '@flotilla/yaml';

/**
 * Parses a static pod's manifest as kubectl would.
 * @param isStrict if false, an unquoted `no` or `on` in a string field stays a string, with a warning, so that an upgrade
 *   does not stop the pod. Kubernetes rejects it.
 * @throws YamlError
 */
export function parsePodYaml(text: string, isStrict = false): { readonly value: unknown; readonly warnings: readonly string[] } {
  const warnings: string[] = [];
  const keepsText = (path: readonly string[], scalar: string) => {
    const isKept = isStringInYaml12(scalar) && isStringField(path);
    if (!isKept) return false;
    const problem = `${path.join('.')}: Kubernetes does not read ${scalar} as a string; quote it`;
    if (isStrict) throw new Error(problem);
    warnings.push(problem);
    return true;
  };
  const [first, ...others] = parseManifestDocuments(text, { keepsText });
  for (const { message, isMerged } of first?.duplicates ?? []) if (!isMerged) warnings.push(message);
  if (others.length > 0) warnings.push('only the first document is used; put each pod in its own file');
  return { value: first?.value ?? null, warnings };
}

function isStringField(path: readonly string[]): boolean {
  let schema: Schema | undefined = { type: 'ref', model: 'Pod' };
  for (const name of path) {
    if (schema?.type === 'ref') schema = modelSchema(schema.model).fields.get(name);
    else schema = schema?.type === 'map' ? schema.of : undefined;
    if (schema?.type === 'list') schema = schema.of;
  }
  return schema?.type === 'string' || schema?.type === 'int-or-string';
}
