import { ConfigError, errorMessage } from '@flotilla/base';

type Fields = Readonly<Record<string, unknown>>;

interface UnreadField {
  readonly path: string;
  readonly isTolerated: boolean;
}

interface ConfigSource {
  /** The file's name in errors. */
  readonly name?: string;
  /** Gives the meaning of a word such as `no`, if the parser has left such words as strings. */
  readonly meaningOf?: (word: string) => unknown;
}

/**
 * One mapping of a configuration file, read field by field. A null field counts as absent. Every method throws a ConfigError
 * that names the file and the field's path. An error of type quotes no value, which may be a secret.
 */
export class ConfigNode {
  readonly value: Fields;
  readonly #source: ConfigSource;
  readonly #path: string;
  readonly #readFields = new Set<string>();
  readonly #children: ConfigNode[] = [];
  #toleratesUnknown = false;

  constructor(value: unknown, source: ConfigSource = {}, path = '') {
    this.#source = source;
    this.#path = path;
    if (!isMapping(value)) throw this.#error(path === '' ? 'want a mapping' : `${path}: want a mapping`);
    this.value = value;
  }

  /** The location for error messages, such as `policy.yaml: rules[0]`. */
  get where(): string {
    return [this.#source.name, this.#path].filter(Boolean).join(': ');
  }

  pathOf(name: string): string {
    return this.#path === '' ? name : `${this.#path}.${name}`;
  }

  /** @param text begins with the name of a field */
  problem(text: string): ConfigError {
    return this.#error(this.pathOf(text));
  }

  /** Returns the field names, for reading a mapping with arbitrary keys. */
  names(): readonly string[] {
    return Object.keys(this.value);
  }

  /** Returns a value of any type. */
  raw(name: string): unknown {
    this.#readFields.add(name);
    return Object.hasOwn(this.value, name) ? (this.value[name] ?? undefined) : undefined;
  }

  has(name: string): boolean {
    return this.raw(name) !== undefined;
  }

  /** Whether the field has only Go's zero values. Go programs write every field, and use these for the unset ones. */
  isZero(name: string): boolean {
    return isZero(this.raw(name));
  }

  /** For a required field: `node.flag('a') ?? node.missing('a')`. */
  missing(name: string): never {
    throw this.problem(`${name}: Required value`);
  }

  text(name: string): string | undefined {
    const isScalar = typeof this.raw(name) !== 'object';
    return this.#typed(name, isScalar ? 'a string; put the value in quotes' : 'a string', isText);
  }

  requiredText(name: string): string {
    return this.text(name) || this.missing(name);
  }

  /** Reads a required string with `parse`, and adds the location to its error. */
  parsed<T>(name: string, parse: (text: string) => T): T {
    const text = this.text(name) ?? this.missing(name);
    try {
      return parse(text);
    } catch (error) {
      throw this.problem(`${name}: ${errorMessage(error)}`);
    }
  }

  oneOf<T extends string>(name: string, values: readonly T[]): T {
    const text = this.requiredText(name);
    const value = values.find((one) => one === text);
    if (value === undefined) throw this.problem(`${name}: want ${values.join(' or ')}`);
    return value;
  }

  flag(name: string): boolean | undefined {
    const word = this.raw(name);
    const meaning = isText(word) && !/^(true|false)$/i.test(word) ? this.#source.meaningOf?.(word) : undefined;
    return isFlag(meaning) ? meaning : this.#typed(name, 'true or false', isFlag);
  }

  number(name: string): number | undefined {
    return this.#typed(name, 'a number', (value) => typeof value === 'number');
  }

  integer(name: string, min = -Infinity, max = Infinity): number | undefined {
    const value = this.#typed(name, 'an integer', (found): found is number => Number.isInteger(found));
    if (value === undefined || (value >= min && value <= max)) return value;
    throw this.problem(
      `${name}: want an integer ${max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`}, not ${value}`,
    );
  }

  list(name: string): readonly unknown[] {
    return this.#typed(name, 'a list', Array.isArray) ?? [];
  }

  texts(name: string): readonly string[] {
    return this.#typed(name, 'a list of strings', isTexts) ?? [];
  }

  /** A mapping whose keys are not checked. */
  mapping(name: string): Fields | undefined {
    return this.#typed(name, 'a mapping', isMapping);
  }

  node(name: string): ConfigNode | undefined {
    return this.has(name) ? this.section(name) : undefined;
  }

  /** Like `node`, but an absent mapping is empty. */
  section(name: string): ConfigNode {
    return this.#child(this.raw(name) ?? {}, name);
  }

  /** @param allowsNull reads a null item as an empty mapping */
  nodes(name: string, { allowsNull = false } = {}): readonly ConfigNode[] {
    return this.list(name).map((item, i) => this.#child(allowsNull ? (item ?? {}) : item, `${name}[${i}]`));
  }

  /** Checks the `kind` and `apiVersion` of a Kubernetes configuration file. */
  ofKind(kind: string, apiVersions: readonly string[]): this {
    const found = this.text('kind') ?? '';
    const version = this.text('apiVersion') ?? '';
    if (found === kind && apiVersions.includes(version)) return this;
    throw this.#error(`no kind "${found}" is registered for version "${version}": want ${kind} of ${apiVersions.join(' or ')}`);
  }

  /** Rejects any other field at once, and lists the known ones. */
  only(known: readonly string[]): this {
    const unknown = this.names().find((name) => !known.includes(name));
    if (unknown !== undefined) throw this.#error(`unknown field "${this.pathOf(unknown)}"; want ${known.join(', ')}`);
    return this;
  }

  /** Makes `end`, of this mapping or an ancestor, return the unknown fields below this mapping instead of rejecting them. */
  tolerateUnknown(): this {
    this.#toleratesUnknown = true;
    return this;
  }

  /**
   * Rejects the fields of this mapping and its descendants that were never read, like Kubernetes' strict decoding.
   * @param allowsNull accepts an unknown field that has no value
   * @returns the paths of the tolerated ones, for a warning
   */
  end({ allowsNull = false } = {}): readonly string[] {
    const unread = this.#unread(allowsNull);
    const rejected = unread.filter(({ isTolerated }) => !isTolerated);
    if (rejected.length > 0) throw this.#error(rejected.map(({ path }) => `unknown field ${JSON.stringify(path)}`).join(', '));
    return unread.map(({ path }) => path);
  }

  #unread(allowsNull: boolean, isParentTolerant = false): readonly UnreadField[] {
    const isTolerated = isParentTolerant || this.#toleratesUnknown;
    const own = this.names().filter((name) => !this.#readFields.has(name) && !(allowsNull && this.value[name] === null));
    return [
      ...own.map((name) => ({ path: this.pathOf(name), isTolerated })),
      ...this.#children.flatMap((child) => child.#unread(allowsNull, isTolerated)),
    ];
  }

  #typed<T>(name: string, what: string, is: (value: unknown) => value is T): T | undefined {
    const value = this.raw(name);
    if (value === undefined || is(value)) return value;
    throw this.problem(`${name}: want ${what}`);
  }

  #child(value: unknown, name: string): ConfigNode {
    const child = new ConfigNode(value, this.#source, this.pathOf(name));
    this.#children.push(child);
    return child;
  }

  #error(text: string): ConfigError {
    return new ConfigError(this.#source.name === undefined ? text : `${this.#source.name}: ${text}`);
  }
}

const isText = (value: unknown) => typeof value === 'string';
const isFlag = (value: unknown) => typeof value === 'boolean';
const isTexts = (value: unknown): value is readonly string[] => Array.isArray(value) && value.every(isText);

function isMapping(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isZero(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).every(isZero);
  return !value || value === '0' || value === '0s';
}
