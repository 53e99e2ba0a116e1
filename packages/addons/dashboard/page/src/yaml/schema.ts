import { api } from '../api/api.ts';
import type { Resource } from '../api/resources.ts';

export interface Schema {
  readonly $ref?: string;
  readonly allOf?: readonly Schema[];
  readonly type?: string;
  readonly format?: string;
  readonly description?: string;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-group-version-kind'?: readonly { group: string; version: string; kind: string }[];
}

interface Document {
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

/** A field's OpenAPI type and description. */
export interface Field {
  readonly path: string;
  readonly type: string;
  readonly description: string;
}

const documents = new Map<string, Promise<Document>>();

function documentOf({ group, version }: Resource): Promise<Document> {
  const path = group === '' ? `/openapi/v3/api/${version}` : `/openapi/v3/apis/${group}/${version}`;
  let document = documents.get(path);
  if (document === undefined) {
    document = api<Document>(path);
    documents.set(path, document);
    document.catch(() => documents.delete(path)); // The next use retries.
  }
  return document;
}

/** A kind's schema, with the schemas that it refers to. */
export interface KindSchema {
  readonly schemas: Document['components']['schemas'];
  readonly root: Schema;
}

/**
 * @returns undefined if the API publishes none
 * @throws ApiError
 */
export async function schemaOf(resource: Resource): Promise<KindSchema | undefined> {
  const { schemas } = (await documentOf(resource)).components;
  const root = Object.values(schemas).find((schema) =>
    schema['x-kubernetes-group-version-kind']?.some(
      ({ group, version, kind }) => group === resource.group && version === resource.version && kind === resource.kind,
    ),
  );
  return root && { schemas, root };
}

/** Lists the fields that the schema defines directly under `path`. The `path` of each result is only that field's name. */
export function fieldsAt({ schemas, root }: KindSchema, path: readonly string[]): readonly Field[] {
  const owner = path.reduce((schema, name) => itemOf(schemas, schema?.properties?.[name]), itemOf(schemas, root));
  return Object.keys(owner?.properties ?? {}).flatMap((name) => walk(schemas, owner ?? {}, [name]) ?? []);
}

export function walk(schemas: Document['components']['schemas'], start: Schema, path: readonly string[]): Field | undefined {
  let schema: Schema | undefined = start;
  let description = '';
  let type = '';
  for (const name of path) {
    const owner: Schema | undefined = itemOf(schemas, schema);
    const extra: Schema | boolean | undefined = owner?.additionalProperties;
    const member: Schema | undefined = owner?.properties?.[name] ?? (typeof extra === 'object' ? extra : undefined);
    if (member === undefined) return undefined;
    schema = resolve(schemas, member);
    description = member.description ?? schema?.description ?? '';
    type = typeText(schemas, schema);
  }
  return { path: path.join('.'), type, description };
}

export function resolve(schemas: Document['components']['schemas'], schema: Schema | undefined): Schema | undefined {
  const target = schema?.$ref ?? schema?.allOf?.[0]?.$ref;
  return target === undefined ? schema : schemas[target.replace('#/components/schemas/', '')];
}

/** Unwraps array schemas to their item schema, since field paths have no list indexes. */
function itemOf(schemas: Document['components']['schemas'], schema: Schema | undefined): Schema | undefined {
  const found = resolve(schemas, schema);
  return found?.items === undefined ? found : itemOf(schemas, found.items);
}

function typeText(schemas: Document['components']['schemas'], schema: Schema | undefined): string {
  if (schema?.items !== undefined) return `list of ${typeText(schemas, resolve(schemas, schema.items))}`;
  return schema?.format ?? schema?.type ?? 'object';
}
