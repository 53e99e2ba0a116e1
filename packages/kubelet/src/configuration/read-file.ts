import { readFileSync } from 'node:fs';
import { isRecord } from '@flotilla/api';
import { ConfigError } from '@flotilla/base';
import { configApiVersion, configKind } from './kubelet-configuration.js';

/** The members of a `KubeletConfiguration`; none for a file that holds flags, which are read by then. @throws ConfigError */
export async function readConfigurationFile(file: string): Promise<Readonly<Record<string, unknown>>> {
  const { parseConfig } = await import('@flotilla/yaml'); // few are started with a file
  const document: unknown = parseConfig(readFileSync(file)); // it has been read before, to look for flags
  if (!isRecord(document) || document['kind'] === undefined) return {};
  const { kind, apiVersion, ...members } = document;
  if (kind !== configKind || apiVersion !== configApiVersion) {
    const what = `${String(kind)} of ${String(apiVersion ?? 'nothing')}`;
    throw new ConfigError(`--config ${file}: want a ${configKind} of ${configApiVersion}, not ${what}`);
  }
  return members;
}
