import { isIpv4 } from '@flotilla/base';
import { type ConfigNode, readConfigFile } from '@flotilla/config';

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
  // Every scalar is a string, so that a zone named 01 does not become a number.
  const file = readConfigFile(path, { label: '--cloud-config', keepsText: 'all' }).only(['instances']);
  const instances = file.node('instances') ?? file.missing('instances');
  const read = (name: string) => (instances.raw(name) === '' ? {} : readInstance(instances.section(name)));
  return { instances: new Map(instances.names().map((name) => [name, read(name)])) };
}

function readInstance(node: ConfigNode): Instance {
  const entries = node
    .only(fields)
    .names()
    .map((field) => {
      const text = field === 'state' ? node.oneOf(field, ['running', 'shutdown']) : (node.text(field) ?? '');
      if (field.endsWith('IP') && !isIpv4(text)) throw node.problem(`${field}: "${text}" is not an IPv4 address`);
      return [field, text];
    });
  return Object.fromEntries(entries);
}
