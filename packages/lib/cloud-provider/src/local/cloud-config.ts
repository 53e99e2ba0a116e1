import { isRecord } from '@flotilla/api';
import { errorMessage, isIpv4 } from '@flotilla/base';
import { ConfigError } from '@flotilla/process';
import { readLimited } from '@flotilla/system';
import { parseTextDocuments } from '@flotilla/yaml';

const fields = ['internalIP', 'externalIP', 'instanceType', 'zone', 'region', 'state'] as const;

export type Instance = Partial<Readonly<Record<(typeof fields)[number], string>>>;

/** The local provider's `--cloud-config`. */
export interface CloudConfig {
  /** The inventory of machines, by node name. If undefined, every node is assumed to have an instance. */
  readonly instances: ReadonlyMap<string, Instance> | undefined;
}

/**
 * Reads and validates the `--cloud-config` file.
 * @throws ConfigError naming the invalid field
 */
export function readCloudConfig(path: string | undefined): CloudConfig {
  if (path === undefined) return { instances: undefined };
  try {
    // Parse every scalar as a string, so that a zone named 01 does not become a number.
    const [file, ...others] = parseTextDocuments(readLimited(path));
    if (others.length > 0) throw new Error('the file has multiple documents; keep one');
    const { instances } = mapping(file, 'the file', ['instances']);
    const entries = Object.entries(mapping(instances, 'instances'));
    return {
      instances: new Map(
        entries.map(([name, value]) => [name, readInstance(value === null || value === '' ? {} : value, `instances.${name}`)]),
      ),
    };
  } catch (error) {
    throw new ConfigError(`--cloud-config ${path}: ${errorMessage(error)}`);
  }
}

function mapping(value: unknown, where: string, known?: readonly string[]): Readonly<Record<string, unknown>> {
  if (!isRecord(value)) throw new Error(`${where} must be a mapping`);
  const unknown = Object.keys(value).find((key) => known?.includes(key) === false);
  if (unknown !== undefined) throw new Error(`unknown field "${unknown}" in ${where}; want ${known?.join(', ')}`);
  return value;
}

function readInstance(value: unknown, where: string): Instance {
  const entries = Object.entries(mapping(value, where, fields)).map(([field, given]) => {
    const text = given ?? '';
    if (typeof text !== 'string') throw new Error(`${where}.${field} must be a string`);
    if (field.endsWith('IP') && !isIpv4(text)) throw new Error(`${where}.${field}: "${text}" is not an IPv4 address`);
    if (field === 'state' && text !== 'running' && text !== 'shutdown')
      throw new Error(`${where}.state: want running or shutdown`);
    return [field, text];
  });
  return Object.fromEntries(entries);
}
