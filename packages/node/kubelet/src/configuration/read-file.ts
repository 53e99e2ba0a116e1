import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord, jsonMergePatch } from '@flotilla/api';
import { ConfigError, compareText, errorMessage } from '@flotilla/base';
import { readLimited } from '@flotilla/system';
import { configApiVersion, configKind } from './kubelet-configuration.js';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the fields of a `KubeletConfiguration` file. A file without `kind` holds command-line flags, which
 * were already applied, so it yields no fields.
 * @throws ConfigError
 */
export async function readConfigurationFile(file: string): Promise<Fields> {
  const { parseConfig } = await import('@flotilla/yaml'); // Imported lazily: most kubelets have no configuration file.
  // Errors need no handling here, because the flag parser has already read this file successfully.
  const document: unknown = parseConfig(readLimited(file));
  if (!isRecord(document) || document['kind'] === undefined) return {};
  return fieldsOf(document, `--config ${file}`);
}

/**
 * Merges the `.conf` files below a directory into the fields, in the order of their names. Each is
 * a JSON merge patch: mappings merge, lists are replaced, and null restores a default.
 * @param onSkipped called with each file that has another extension
 * @throws ConfigError
 */
export async function withDropIns(fields: Fields, dir: string, onSkipped: (file: string) => void): Promise<Fields> {
  const { parseConfig } = await import('@flotilla/yaml');
  const read = <T>(path: string, work: () => T): T => {
    try {
      return work();
    } catch (error) {
      throw new ConfigError(`--config-dir: ${path}: ${errorMessage(error)}`);
    }
  };
  let merged = fields;
  for (const file of read(dir, () => filesBelow(dir))) {
    if (!file.endsWith('.conf')) {
      onSkipped(file);
      continue;
    }
    const document: unknown = read(file, () => parseConfig(readLimited(file)));
    const patch = fieldsOf(isRecord(document) ? document : {}, `--config-dir: ${file}`);
    merged = jsonMergePatch(merged, patch) as Fields; // The cast is safe, because merging two mappings yields a mapping.
  }
  return merged;
}

function filesBelow(dir: string): readonly string[] {
  return readdirSync(dir, { withFileTypes: true })
    .sort((a, b) => compareText(a.name, b.name))
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(join(dir, entry.name)) : join(dir, entry.name)));
}

function fieldsOf({ kind, apiVersion, ...fields }: Fields, source: string): Fields {
  if (kind === configKind && apiVersion === configApiVersion) return fields;
  const what = `${String(kind ?? 'a file without a kind')} of ${String(apiVersion ?? 'nothing')}`;
  throw new ConfigError(`${source}: want a ${configKind} of ${configApiVersion}, not ${what}`);
}
