import { modelSchema, type Schema } from '@flotilla/api';
import { isStringInYaml12, parseManifestDocuments } from '@flotilla/yaml';

/**
 * Parses a static pod's manifest as kubectl would.
 * @throws YamlError, or Error for an unquoted `no` or `on` in a string field
 */
export function parsePodYaml(text: string): { readonly value: unknown; readonly warnings: readonly string[] } {
  const warnings: string[] = [];
  const keepsText = (path: readonly string[], scalar: string) => {
    if (isStringInYaml12(scalar) && isStringField(path))
      throw new Error(`${path.join('.')}: Kubernetes does not read ${scalar} as a string; quote it`);
    return false;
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
