import { isRecord } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { ConfigError, readConfigBytes } from '@flotilla/process';
import { decodeText, isDamagedOutsideComments, parseConfig, plainValue } from '@flotilla/yaml';

/**
 * One object of a configuration file, read field by field. `end` rejects fields that were never
 * read, like Kubernetes' strict decoding.
 */
export class ConfigNode {
  /** The location for error messages, such as `policy.yaml: rules[0]`. */
  readonly where: string;
  readonly value: Readonly<Record<string, unknown>>;
  readonly #readFields = new Set<string>();
  readonly #children: ConfigNode[] = [];

  constructor(value: Readonly<Record<string, unknown>>, where: string) {
    this.value = value;
    this.where = where;
  }

  /** Returns the field names, for reading a mapping with arbitrary keys. */
  names(): readonly string[] {
    return Object.keys(this.value);
  }

  has(name: string): boolean {
    const value = this.#take(name);
    return value !== undefined && value !== null;
  }

  text(name: string): string | undefined {
    // safe cast: #typed checks it
    return this.#typed(name, 'a string', (value) => typeof value === 'string') as string | undefined;
  }

  requiredText(name: string): string {
    const value = this.text(name);
    if (value === undefined || value === '') throw this.problem(`${name}: Required value`);
    return value;
  }

  oneOf<T extends string>(name: string, values: readonly T[]): T {
    const text = this.requiredText(name);
    const value = values.find((one) => one === text);
    if (value === undefined) throw this.problem(`${name}: want ${values.join(' or ')}`);
    return value;
  }

  flag(name: string): boolean | undefined {
    // Convert YAML 1.1 booleans such as `yes` and `no` here, because the parser has left them as strings.
    const word = this.#take(name);
    const meaning = typeof word === 'string' && !/^(true|false)$/i.test(word) ? plainValue(word) : undefined;
    if (typeof meaning === 'boolean') return meaning;
    // safe cast: #typed checks it
    return this.#typed(name, 'true or false', (value) => typeof value === 'boolean') as boolean | undefined;
  }

  texts(name: string): readonly string[] {
    const isTexts = (value: unknown) => Array.isArray(value) && value.every((item) => typeof item === 'string');
    // safe cast: #typed checks it
    return (this.#typed(name, 'a list of strings', isTexts) as readonly string[] | undefined) ?? [];
  }

  node(name: string): ConfigNode | undefined {
    const value = this.#typed(name, 'an object', isRecord);
    return value === undefined ? undefined : this.#child(value as Record<string, unknown>, name); // safe cast: #typed checks it
  }

  nodes(name: string): readonly ConfigNode[] {
    const value = this.#typed(name, 'a list of objects', (found) => Array.isArray(found) && found.every(isRecord));
    const items = (value as readonly Record<string, unknown>[] | undefined) ?? []; // safe cast: #typed has checked the type
    return items.map((item, i) => this.#child(item, `${name}[${i}]`));
  }

  problem(text: string): ConfigError {
    return new ConfigError(`${this.where}${this.where.endsWith(':') ? ' ' : '.'}${text}`);
  }

  /** @throws ConfigError if this object or a descendant has a field that was never read */
  end(): void {
    for (const name of Object.keys(this.value)) {
      if (!this.#readFields.has(name)) throw this.problem(`${name}: unknown field`);
    }
    for (const child of this.#children) child.end();
  }

  #take(name: string): unknown {
    this.#readFields.add(name);
    return this.value[name];
  }

  #typed(name: string, what: string, is: (value: unknown) => boolean): unknown {
    const value = this.#take(name);
    if (value === undefined || value === null) return undefined;
    if (!is(value)) throw this.problem(`${name}: must be ${what}`);
    return value;
  }

  #child(value: Record<string, unknown>, name: string): ConfigNode {
    const child = new ConfigNode(value, `${this.where}${this.where.endsWith(':') ? ' ' : '.'}${name}`);
    this.#children.push(child);
    return child;
  }
}

/**
 * Reads a YAML or JSON file that holds one object of the kind, such as an audit policy.
 * @throws ConfigError when it cannot be read or is of another kind or version
 */
export function readConfigDocument(path: string, kind: string, apiVersions: readonly string[]): ConfigNode {
  const node = readConfigMapping(path, `one object of kind ${kind}`);
  const found = node.text('kind') ?? '';
  const version = node.text('apiVersion') ?? '';
  if (found !== kind || !apiVersions.includes(version)) {
    throw new ConfigError(
      `${path}: no kind "${found}" is registered for version "${version}": want ${kind} of ${apiVersions.join(' or ')}`,
    );
  }
  return node;
}

/**
 * Reads a YAML or JSON file that holds a mapping.
 * @throws ConfigError if the file is unreadable, malformed or not a mapping
 */
export function readConfigMapping(path: string, wanted = 'a mapping'): ConfigNode {
  const bytes = readConfigBytes(path);
  let value: unknown;
  try {
    value = parseConfig(bytes, { isStringField: () => true });
  } catch (error) {
    throw new ConfigError(`${path}: ${errorMessage(error)}`);
  }
  if (!isRecord(value)) throw new ConfigError(`${path}: want ${wanted}`);
  return new ConfigNode(value, `${path}:`);
}

/**
 * Reads a configuration file as UTF-8.
 * @throws ConfigError if it is unreadable, worded like Go's `open <path>: …` errors
 */
export function readConfigText(path: string): string {
  return readConfigBytes(path).toString('utf8');
}

/**
 * Reads a file of lines, in which `#` starts a comment.
 * @throws ConfigError, also for an encoding other than UTF-8 or UTF-16
 */
export function readConfigLines(path: string): string {
  return decodeText(readConfigBytes(path), {
    isDamaged: isDamagedOutsideComments,
    report(problem) {
      throw new ConfigError(`${path}: ${problem}`);
    },
  });
}

/** @throws ConfigError if a setting lists a value twice */
export function rejectDuplicates(where: string, values: readonly string[]): void {
  const duplicate = values.find((value, index) => values.indexOf(value) < index);
  if (duplicate !== undefined) throw new ConfigError(`${where}: Duplicate value: "${duplicate}"`);
}
