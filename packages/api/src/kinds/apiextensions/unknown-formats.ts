import { isRecord } from '../../json.js';

/** The supported string formats, with dashes removed. Other formats are not validated. */
const known: ReadonlySet<string> = new Set(
  'bsonobjectid uri email hostname ipv4 ipv6 cidr mac uuid uuid3 uuid4 uuid5 isbn isbn10 isbn13 creditcard ssn hexcolor rgbcolor byte password date duration datetime'.split(
    ' ',
  ),
);

/** Returns the distinct string formats in a CRD's schemas that Kubernetes does not support. */
export function unknownFormats(versions: readonly { readonly schema?: unknown }[]): readonly string[] {
  return [...new Set(versions.flatMap(({ schema }) => formatsIn(schema)))];
}

const values: ReadonlySet<string> = new Set(['default', 'example', 'enum']);

function formatsIn(schema: unknown): string[] {
  if (Array.isArray(schema)) return schema.flatMap(formatsIn);
  if (!isRecord(schema)) return [];
  const { type, format } = schema;
  const own =
    type === 'string' && typeof format === 'string' && format !== '' && !known.has(format.replaceAll('-', '')) ? [format] : [];
  const below = Object.entries(schema).flatMap(([name, member]) => (values.has(name) ? [] : formatsIn(member)));
  return [...own, ...below];
}
