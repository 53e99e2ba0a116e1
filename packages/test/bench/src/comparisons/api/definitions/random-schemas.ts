import { pick, type Random, randomInt } from '@flotilla/base';

export type Schema = Record<string, unknown>;

const formats = [
  'date-time',
  'date',
  'duration',
  'byte',
  'ipv4',
  'ipv6',
  'cidr',
  'uri',
  'email',
  'hostname',
  'uuid',
  'uuid4',
  'mac',
  'password',
  'binary',
  'unknown',
  'k8s-short-name',
  'k8s-long-name',
  'bsonobjectid',
  'isbn',
  'creditcard',
  'ssn',
  'hexcolor',
  'rgbcolor',
];
const patterns = ['^a+$', '^[a-z]+$', '', '(', '^(a|b)$'];

/** The schema keywords of each type, with valid and invalid values. */
const keywords: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  string: {
    maxLength: [1, 3, 0, -1],
    minLength: [1, 2],
    pattern: patterns,
    format: formats,
    enum: [['a', 'b'], ['a'], [1], []],
    default: ['a', 'b', 'abc', 1, null],
  },
  integer: {
    minimum: [0, 2, -1.5],
    maximum: [3, 10],
    exclusiveMinimum: [true],
    exclusiveMaximum: [true],
    multipleOf: [2, 0, 0.5],
    format: ['int32', 'int64', 'float'],
    enum: [[1, 2], ['a']],
    default: [1, 5, 1.5, 'a'],
  },
  number: { minimum: [0.5], maximum: [2.5], multipleOf: [1.5], format: ['float', 'double'], default: [1, 1.5, 'x'] },
  boolean: { default: [true, false, 'true'], enum: [[true]] },
  array: {
    minItems: [1],
    maxItems: [1, 2],
    uniqueItems: [true, false],
    default: [[], ['a'], [1], {}],
    'x-kubernetes-list-type': ['atomic', 'set', 'map', 'bag'],
    'x-kubernetes-list-map-keys': [['a'], ['a', 'b'], ['a', 'a'], []],
  },
  object: {
    minProperties: [1],
    maxProperties: [1, 2],
    required: [['a'], ['b'], ['missing']],
    default: [{}, { a: 'a' }, { zz: 1 }, []],
    'x-kubernetes-map-type': ['atomic', 'granular', 'x'],
    'x-kubernetes-preserve-unknown-fields': [true, true, false],
    'x-kubernetes-embedded-resource': [true],
  },
};
const common: Readonly<Record<string, readonly unknown[]>> = {
  nullable: [true, false],
  description: ['text'],
  title: ['T'],
  example: ['x'],
  type: ['', 'null', 'text', 'string'],
  'x-kubernetes-int-or-string': [true],
  $ref: ['#/a'],
  id: ['x'],
  definitions: [{ a: { type: 'string' } }],
  externalDocs: [{ url: 'x' }],
  additionalProperties: [true, false, { type: 'string' }, { type: 'integer' }],
  items: [{ type: 'string' }, [{ type: 'string' }]],
  additionalItems: [false],
  patternProperties: [{ a: { type: 'string' } }],
  dependencies: [{ a: ['b'] }],
  unknownKeyword: [1],
};
const nested: readonly Schema[] = [
  ...[
    { required: ['a'] },
    { minimum: 2 },
    { pattern: '^a' },
    { type: 'string' },
    { properties: { a: { minimum: 1 } } },
    { enum: ['a'] },
  ],
  ...[
    { properties: { a: { enum: ['a'] } }, required: ['a'] },
    { items: { maxLength: 1 } },
    { not: { required: ['b'] } },
    { maxLength: 2 },
  ],
  ...[
    { properties: { missing: { minimum: 1 } } },
    { default: 'a' },
    { nullable: true },
    { maxItems: 1 },
    {},
    { description: 'x' },
  ],
];
const names = ['a', 'b', 'c', 'd', 'a-b', 'metadata', 'apiVersion', 'kind'];

/**
 * Generates random schemas.
 * @param wild the probability of a possibly invalid keyword
 */
export class RandomSchemas {
  readonly #random: Random;
  readonly #wild: number;

  constructor(random: Random, wild: number) {
    this.#random = random;
    this.#wild = wild;
  }

  /** The root schema of a resource. */
  root(): Schema {
    const schema: Schema = { type: 'object', properties: { spec: this.#object(3), status: this.#object(1) } };
    if (this.#chance(this.#wild)) this.#vary(schema, 'object');
    return schema;
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #value(depth: number): Schema {
    const type = pick(
      this.#random,
      depth > 0 ? ['string', 'integer', 'number', 'boolean', 'array', 'object', 'object'] : ['string', 'integer', 'boolean'],
    );
    if (this.#chance(0.08)) return { 'x-kubernetes-int-or-string': true };
    if (this.#chance(0.04)) return { 'x-kubernetes-preserve-unknown-fields': true };
    let schema: Schema = { type };
    if (type === 'object') schema = this.#object(depth);
    if (type === 'array') schema = this.#array(depth);
    const proper = Object.entries(keywords[type] ?? {});
    for (let times = randomInt(this.#random, 0, 3); times > 0; times--) {
      const [name, values] = pick(this.#random, proper);
      const odd = this.#chance(this.#wild);
      if (odd || !/^x-|uniqueItems/.test(name)) schema[name] = odd ? pick(this.#random, values) : values[0];
    }
    if (this.#chance(0.1)) schema['nullable'] = true;
    if (this.#chance(this.#wild)) this.#vary(schema, type);
    return schema;
  }

  #vary(schema: Schema, type: string): void {
    if (this.#chance(0.5)) {
      const [name, values] = pick(this.#random, Object.entries({ ...common, ...keywords[type] }));
      schema[name] = structuredClone(pick(this.#random, values));
    } else {
      const some = () => structuredClone(pick(this.#random, nested));
      const junctor = pick(this.#random, ['allOf', 'anyOf', 'oneOf', 'not']);
      schema[junctor] = junctor === 'not' ? some() : [some(), some()];
    }
  }

  #object(depth: number): Schema {
    if (this.#chance(0.15)) return { type: 'object', additionalProperties: this.#value(depth - 1) };
    const count = randomInt(this.#random, 1, 4);
    const chosen = names.slice(0, this.#chance(this.#wild) ? names.length : 5);
    const properties = Object.fromEntries(
      Array.from({ length: count }, () => [pick(this.#random, chosen), this.#value(depth - 1)]),
    );
    const open = this.#chance(0.1) ? { 'x-kubernetes-preserve-unknown-fields': true } : {};
    return { type: 'object', properties, ...open };
  }

  #array(depth: number): Schema {
    const roll = this.#random.next();
    if (roll < 0.2) return { type: 'array', items: { type: 'string' }, 'x-kubernetes-list-type': 'set' };
    if (roll > 0.4) return { type: 'array', items: this.#value(depth - 1) };
    const items = { type: 'object', required: ['a'], properties: { a: { type: 'string' }, b: this.#value(depth - 1) } };
    return { type: 'array', items, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['a'] };
  }
}
