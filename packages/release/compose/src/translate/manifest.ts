import type { KubernetesObject } from '@flotilla/api';

export function manifest(
  apiVersion: string,
  kind: string,
  metadata: KubernetesObject['metadata'],
  fields: object,
): KubernetesObject {
  return { apiVersion, kind, metadata, ...fields };
}

export function secretOf(
  name: string,
  values: ReadonlyMap<string, string | Uint8Array>,
  annotations: Readonly<Record<string, string>>,
): KubernetesObject {
  const data = Object.fromEntries([...values].map(([key, value]) => [key, Buffer.from(value).toString('base64')]));
  return manifest('v1', 'Secret', { name, annotations }, values.size > 0 ? { data } : {});
}
