import type { KubeObject } from '../api/api.ts';
import { codeFailed } from '../shell/lost-code.ts';

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** An object as YAML for editing, without the bookkeeping of the API server and kubectl. */
export async function objectText({ apiVersion, kind, metadata, ...rest }: KubeObject): Promise<string> {
  const { managedFields: _, generation: _generation, ...shown } = metadata;
  const { [lastApplied]: _applied, ...annotations } = metadata.annotations ?? {};
  const { stringifyYaml } = await import('@flotilla/yaml').catch(codeFailed);
  const readable = { ...shown, ...(metadata.annotations !== undefined && { annotations }) };
  return stringifyYaml({ apiVersion, kind, metadata: readable, ...rest }, { sortKeys: false });
}

/** An object as YAML for diffs. Omits the resourceVersion, which changes on every write. */
export function comparableText(object: KubeObject): Promise<string> {
  const { resourceVersion: _, ...metadata } = object.metadata;
  return objectText({ ...object, metadata });
}
