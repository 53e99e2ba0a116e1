import { pick, type Random, randomInt } from '@flotilla/base';

/** The parts of an `/openapi/v2` schema that value generation uses. */
interface PublishedSchema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, PublishedSchema>>;
  readonly required?: readonly string[];
  readonly items?: PublishedSchema;
  readonly additionalProperties?: PublishedSchema;
  readonly 'x-kubernetes-group-version-kind'?: readonly {
    readonly group: string;
    readonly kind: string;
    readonly version: string;
  }[];
}

export interface OpenApiV2 {
  readonly definitions: Readonly<Record<string, PublishedSchema>>;
}

type Json = Record<string, unknown>;

const depthMax = 7;

const texts = [
  ...[
    '',
    'a',
    'web',
    'A',
    'a.b',
    'a/b',
    'example.com/a',
    'x-',
    '*',
    '1',
    '/data',
    '../x',
    'a b',
    '10.0.0.1',
    'fd00::1',
    '10.0.0.0/8',
    '50%',
  ],
  ...['x'.repeat(64), 'x'.repeat(254), 'http', 'default', 'kubernetes.io/x', 'docker.io/library/nginx:1.27', '0 0 * * *', 'true'],
];
const keys = ['a', 'app', 'example.com/a', 'cpu', 'memory', 'requests.storage', 'A b', '', 'kubernetes.io/hostname', 'pods'];
const integers = [0, 1, 2, 5, 10, 80, 100, 101, 443, 8_080, 65_535, 65_536, -1, 600, 30_001, 1_000_000_000, 2_147_483_647];
const quantities = ['1', '2', '100m', '1Gi', '0', '-1', '1.5', '1e3', '10Gi', 'x'];
const times = ['2024-01-01T00:00:00Z', '2030-01-01T00:00:00Z', null];

/** Sample values for definitions that are not objects on the wire. */
const scalars: Readonly<Record<string, readonly unknown[]>> = {
  'io.k8s.apimachinery.pkg.api.resource.Quantity': quantities,
  'io.k8s.apimachinery.pkg.util.intstr.IntOrString': [0, 1, 80, 65_536, -1, 'http', '50%', '101%', '', 'a b'],
  'io.k8s.apimachinery.pkg.apis.meta.v1.Time': times,
  'io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime': ['2024-01-01T00:00:00.000001Z', null],
  'io.k8s.apimachinery.pkg.runtime.RawExtension': [{ a: 1 }, {}],
  'io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1': [{}],
};

/**
 * Mutates objects randomly, guided by a server's OpenAPI schemas. Values mostly have the right type
 * but are often invalid.
 */
export class PublishedSchemas {
  readonly #definitions: OpenApiV2['definitions'];
  readonly #random: Random;

  constructor(document: OpenApiV2, random: Random) {
    this.#definitions = document.definitions;
    this.#random = random;
  }

  /** @returns the name of a kind's definition */
  nameOf(group: string, version: string, kind: string): string | undefined {
    return Object.keys(this.#definitions).find((name) =>
      this.#definitions[name]?.['x-kubernetes-group-version-kind']?.some(
        (known) => known.group === group && known.version === version && known.kind === kind,
      ),
    );
  }

  /** Changes or adds one field of `value`, more often a nested than a top-level one. */
  change(value: Json, name: string, depth = 0): void {
    const fields = Object.entries(this.#definitions[name]?.properties ?? {}).filter(
      ([field]) => depth > 0 || !['apiVersion', 'kind'].includes(field),
    );
    if (fields.length === 0) return;
    const there = fields.filter(([field]) => isObject(value[field]) || Array.isArray(value[field]));
    const [field, schema] = pick(this.#random, there.length > 0 && this.#random.next() < 0.6 ? there : fields);
    const old = value[field];
    const model = refOf(schema) ?? (schema.items === undefined ? undefined : refOf(schema.items));
    const inner = Array.isArray(old) && old.length > 0 ? pick(this.#random, old) : old;
    const canDescend = isObject(inner) && model !== undefined && scalars[model] === undefined;
    if (canDescend && this.#random.next() < 0.9) this.change(inner, model, depth + 1);
    else if (old !== undefined && this.#random.next() < 0.15) delete value[field];
    else if (Array.isArray(old) && schema.items !== undefined && this.#random.next() < 0.6)
      old.push(this.#value(schema.items, depth + 1));
    else value[field] = this.#value(schema, depth + 1);
  }

  #value(schema: PublishedSchema, depth: number): unknown {
    const random = this.#random;
    const model = refOf(schema);
    const known = model === undefined ? undefined : scalars[model];
    if (known !== undefined) return known[randomInt(random, 0, known.length)];
    if (model !== undefined) return this.#object(model, depth);
    if (schema.enum?.length && random.next() < 0.9) return pick(random, schema.enum);
    switch (schema.type) {
      case 'array':
        return Array.from({ length: randomInt(random, 0, 3) }, () => this.#value(schema.items ?? {}, depth + 1));
      case 'object': {
        const names = Array.from({ length: randomInt(random, 0, 3) }, () => pick(random, keys));
        return Object.fromEntries(
          names.map((name) => [name, this.#value(schema.additionalProperties ?? { type: 'string' }, depth + 1)]),
        );
      }
      case 'integer':
        return pick(random, integers);
      case 'number':
        return pick(random, [0, 0.5, 1]);
      case 'boolean':
        return random.next() < 0.5;
      default:
        return schema.format === 'byte' ? pick(random, ['', 'YQ==']) : this.#text(schema.description ?? '');
    }
  }

  /** Often picks a word from the field's description, which tends to list the allowed values. */
  #text(description: string): string {
    const words = [...description.matchAll(/["'`]([\w.:/-]+)["'`]|\b([A-Z][a-z]+(?:[A-Z][a-z]+)*)\b/g)].map(
      ([, quoted, word]) => quoted ?? word ?? '',
    );
    return pick(this.#random, words.length > 0 && this.#random.next() < 0.5 ? words : texts);
  }

  #object(model: string, depth: number): Json {
    const { properties = {}, required = [] } = this.#definitions[model] ?? {};
    const result: Json = {};
    const likely = depth > depthMax ? 0 : Math.min(0.5, 1.5 / Object.keys(properties).length);
    for (const [field, schema] of Object.entries(properties)) {
      const wanted = required.includes(field) ? 0.95 : likely;
      if (depth <= 2 * depthMax && this.#random.next() < wanted) result[field] = this.#value(schema, depth + 1);
    }
    return result;
  }
}

function refOf({ $ref }: PublishedSchema): string | undefined {
  return $ref?.slice('#/definitions/'.length);
}

function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
