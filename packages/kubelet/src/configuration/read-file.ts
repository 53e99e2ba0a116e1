import { readFileSync } from 'node:fs';
import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { configApiVersion, configKind } from './kubelet-configuration.js';

/**
 * Returns the fields of a `KubeletConfiguration` file. A file of flags yields no fields, because it
 * was already applied.
 * @throws ConfigError
 */
export async function readConfigurationFile(file: string): Promise<Readonly<Record<string, unknown>>> {
  const { parseConfig } = await import('@flotilla/yaml'); // lazy: most kubelets have no file
  // The flag parser has already read this file successfully.
  const document: unknown = parseConfig(readFileSync(file));
  if (!isRecord(document) || document['kind'] === undefined) return {};
  const { kind, apiVersion, ...members } = document;
  if (kind !== configKind || apiVersion !== configApiVersion) {
    const what = `${String(kind)} of ${String(apiVersion ?? 'nothing')}`;
    throw new ConfigError(`--config ${file}: want a ${configKind} of ${configApiVersion}, not ${what}`);
  }
  return members;
}
