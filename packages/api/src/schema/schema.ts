import { assert, defined } from '@flotilla/base';
import { schemasJson } from '../generated/schemas.js';
import { alwaysWritten, requiredOmitempty, requiredPointers } from './always-written.js';
import { keptZeros } from './kept-zeros.js';

/**
 * What the wire allows for one value. `ref` names another model; `list` and `map` hold values of one type.
 * Scalars keep Kubernetes' distinctions: `int32` and `int64` are whole numbers, `quantity` is `100m` or a number,
 * `bytes` is base64, `time` and `micro-time` are RFC 3339, `any` is any JSON, `schemas` a JSON schema, a list of them, or a bool.
 */
export type Schema =
  | { readonly type: 'ref'; readonly model: string }
  | { readonly type: 'list' | 'map'; readonly of: Schema }
  | { readonly type: Scalar };

export type Scalar =
  | 'string'
  | 'bytes'
  | 'time'
  | 'micro-time'
  | 'quantity'
  | 'int-or-string'
  | 'int32'
  | 'int64'
  | 'double'
  | 'boolean'
  | 'schemas'
  | 'any';

/** One object type, such as `PodSpec`. */
export interface ModelSchema {
  readonly name: string;
  readonly fields: ReadonlyMap<string, Schema>;
  /** As the published OpenAPI has it: missing members are reported by validation, not by decoding. */
  readonly required: readonly string[];
  /** Members that are absent to Go when they are an empty text, list or map, zero or false. */
  readonly omittable: ReadonlySet<string>;
  /** Members that Go writes although nobody has set them: structs, empty texts, zeros, false. */
  readonly written: readonly (readonly [name: string, schema: Schema])[];
  /** Lists and maps that Go writes as null when nobody has set them. Here they are absent, but count as if they were there. */
  readonly nulls: ReadonlySet<string>;
}

/** `[]#Container`, `{}quantity`, `int32`: the notation of the generated schemas. */
type TypeText = string;

interface ModelText {
  readonly fields: Readonly<Record<string, TypeText>>;
  readonly required: readonly string[];
}

let texts: Readonly<Record<string, ModelText>> | undefined;
const models = new Map<string, ModelSchema>();
const schemas = new Map<TypeText, Schema>();

/** Parsed on first use, because most processes look at few models or none. */
export function modelSchema(name: string): ModelSchema {
  let model = models.get(name);
  if (model === undefined) {
    const text = defined(modelTexts()[name], `a model named ${name} exists`);
    const typeOf = (field: string, type: TypeText) => (looseSchemas.has(`${name}.${field}`) ? 'schemas' : type);
    const fields = new Map(Object.entries(text.fields).map(([field, type]) => [field, parseType(typeOf(field, type))]));
    const written = writtenBy(name, fields, text.required);
    model = {
      ...{ name, fields, required: text.required, omittable: omittable(name, fields, text.required) },
      written: written.filter(([, { type }]) => !nullable.has(type)),
      nulls: new Set(written.filter(([, { type }]) => type === 'list' || type === 'map').map(([field]) => field)),
    };
    models.set(name, model);
  }
  return model;
}

/** The published models say nothing of these. */
const looseSchemas: ReadonlySet<string> = new Set(
  ['items', 'additionalProperties', 'additionalItems'].map((field) => `JSONSchemaProps.${field}`),
);

function writtenBy(model: string, fields: ReadonlyMap<string, Schema>, required: readonly string[]): [string, Schema][] {
  const names = new Set([...required, ...(alwaysWritten[model]?.split(' ') ?? [])]);
  for (const name of [requiredPointers, requiredOmitempty].flatMap((table) => table[model]?.split(' ') ?? [])) names.delete(name);
  if (['apiVersion', 'kind', 'metadata'].every((name) => fields.has(name))) {
    for (const name of ['metadata', 'spec', 'status']) if (fields.get(name)?.type === 'ref') names.add(name);
  }
  return [...fields].filter(([name]) => names.has(name));
}

/** What is null in Go until somebody sets it. */
const nullable: ReadonlySet<string> = new Set(['list', 'map', 'bytes', 'time', 'micro-time', 'schemas', 'any']);

function omittable(model: string, fields: ReadonlyMap<string, Schema>, required: readonly string[]): ReadonlySet<string> {
  const written = new Set([...required, ...[keptZeros, alwaysWritten].flatMap((names) => names[model]?.split(' ') ?? [])]);
  for (const name of requiredOmitempty[model]?.split(' ') ?? []) written.delete(name);
  const names = [...fields].filter(([name, { type }]) => !written.has(name) && !neverZero.has(type)).map(([name]) => name);
  return new Set(names);
}

/** Structs, and what is a struct in Go. */
const neverZero: ReadonlySet<string> = new Set(['ref', 'any', 'schemas', 'int-or-string', 'quantity', 'time', 'micro-time']);

export function modelNames(): readonly string[] {
  return Object.keys(modelTexts());
}

function modelTexts(): Readonly<Record<string, ModelText>> {
  texts ??= JSON.parse(schemasJson) as Readonly<Record<string, ModelText>>; // our own generator's text
  return texts;
}

function parseType(text: TypeText): Schema {
  let schema = schemas.get(text);
  if (schema === undefined) {
    if (text.startsWith('[]')) schema = { type: 'list', of: parseType(text.slice(2)) };
    else if (text.startsWith('{}')) schema = { type: 'map', of: parseType(text.slice(2)) };
    else if (text.startsWith('#')) schema = { type: 'ref', model: text.slice(1) };
    else schema = { type: scalarOf(text) };
    schemas.set(text, schema);
  }
  return schema;
}

const scalars: ReadonlySet<string> = new Set<Scalar>([
  'string',
  'bytes',
  'time',
  'micro-time',
  'quantity',
  'int-or-string',
  'int32',
  'int64',
  'double',
  'boolean',
  'schemas',
  'any',
]);

function scalarOf(text: string): Scalar {
  assert(scalars.has(text), `${text} is a scalar type of the generated schemas`);
  return text as Scalar; // the set holds nothing else
}
