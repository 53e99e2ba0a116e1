import { ConfigError, errorMessage } from '@flotilla/base';
import { readLimited } from '@flotilla/system';
import type { Command, Option } from 'commander';
import { type ComponentConfig, flagsOfConfig } from './component-config.js';
import type { IgnoredSetting } from './flag-table.js';

/** The result of applying a `--config` file: which fields were ignored, and which field set each flag. */
export interface AppliedConfig {
  readonly ignored: readonly IgnoredSetting[];
  /** Maps a flag's name to the path of the configuration file field that set it. */
  readonly origins: ReadonlyMap<string, string>;
}

/**
 * Sets every option that the command line did not set. The file has `flag-name: value` lines
 * (camelCase works too), or is the component's Kubernetes configuration.
 * @param ownKind the `kind` of that configuration
 * @param component its field mapping; without it, the daemon reads such a file itself
 * @throws ConfigError for an unreadable file, an unknown field or an invalid value
 */
export async function applyConfigFile(
  command: Command,
  path: string,
  ownKind?: string,
  component?: ComponentConfig,
): Promise<AppliedConfig> {
  const mapping = await readMapping(command, path, ownKind);
  const origins = new Map<string, string>();
  const set = (flag: string, field: string, value: unknown) => {
    const option = optionOf(command, flag);
    if (option === undefined) throw new ConfigError(`${path}: unknown field "${field}"`);
    if (command.getOptionValueSource(option.attributeName()) === 'cli') return;
    command.setOptionValueWithSource(option.attributeName(), parseValue(option, value, `${path}: ${field}`), 'config');
    origins.set(option.name(), `${path}: ${field}`);
  };
  if (ownKind === undefined || mapping['kind'] !== ownKind) {
    for (const [key, value] of Object.entries(mapping)) set(key, key, value);
    return { ignored: [], origins };
  }
  if (component === undefined) return { ignored: [], origins };
  let translated: ReturnType<typeof flagsOfConfig>;
  try {
    translated = flagsOfConfig(mapping, component);
  } catch (error) {
    throw new ConfigError(`${path}: ${errorMessage(error)}`);
  }
  for (const { flag, path: field, value } of translated.flags) set(flag, field, value);
  return { ignored: translated.ignored.map(({ setting, reason }) => ({ setting: `${path}: ${setting}`, reason })), origins };
}

function optionOf(command: Command, flag: string): Option | undefined {
  return command.options.find((candidate) => candidate.long === `--${flag}` || candidate.attributeName() === flag);
}

async function readMapping(command: Command, path: string, ownKind: string | undefined): Promise<Record<string, unknown>> {
  // Imported lazily: the parser loads more slowly than most daemons start, and few use a file.
  const { parseConfig } = await import('@flotilla/yaml');
  let document: unknown;
  try {
    const bytes = readLimited(path);
    document = parseConfig(bytes);
    const isComponentConfig = ownKind !== undefined && (document as { readonly kind?: unknown } | null)?.kind === ownKind;
    // In a file of `flag-name: value` lines, parse YAML's `yes` as true only for boolean flags, and as a string otherwise.
    const isStringField = ([flag = '']: readonly string[]) => optionOf(command, flag)?.flags.endsWith('[boolean]') !== true;
    if (!isComponentConfig) document = parseConfig(bytes, { isStringField });
  } catch (error) {
    throw new ConfigError(`--config ${path}: ${errorMessage(error)}`);
  }
  if (document === null) return {};
  if (typeof document !== 'object' || Array.isArray(document))
    throw new ConfigError(`--config ${path}: want a mapping of flags to values`);
  return document as Record<string, unknown>; // The cast is safe, because the document is a YAML mapping with string keys.
}

function parseValue(option: Option, value: unknown, where: string): unknown {
  const text = Array.isArray(value) ? value.join(',') : String(value);
  if (option.parseArg === undefined) return text;
  try {
    return option.parseArg(text, undefined);
  } catch (error) {
    throw new ConfigError(`${where}: ${errorMessage(error)}`);
  }
}
