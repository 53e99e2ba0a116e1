import { isNumber, isRecord } from '../json.js';
import { modelNames, modelSchema, type Schema } from './schema.js';

/** How many fields one message names. */
const namedMax = 5;

interface Unquoted {
  readonly path: string;
  readonly isBoolean: boolean;
  readonly isBase64: boolean;
}

/**
 * Explains the numbers and booleans that a manifest's object has in place of strings. Call it before the object is sent:
 * the API's rejection may omit the key, or quote a Secret's value. Of a custom resource, only the metadata is checked.
 * @returns a message without any value, or undefined if no quotes are missing
 */
export function missingQuotes(object: unknown): string | undefined {
  if (!isRecord(object)) return undefined;
  const { apiVersion, kind, metadata } = object;
  const isBuiltIn = /^(?:[a-z]+\/|[a-z.]+\.k8s\.io\/)?v\w+$/.test(String(apiVersion)) && modelNames().includes(String(kind));
  const found = isBuiltIn
    ? unquotedIn({ type: 'ref', model: String(kind) }, object, '')
    : unquotedIn({ type: 'ref', model: 'ObjectMeta' }, metadata, 'metadata');
  if (found.length === 0) return undefined;

  const named = found.slice(0, namedMax).map(({ path, isBoolean }) => `${path} as a ${isBoolean ? 'boolean' : 'number'}`);
  if (found.length > namedMax) named.push(`${found.length - namedMax} more likewise`);

  const fixes = [];
  const plain = found.filter(({ isBase64 }) => !isBase64).length;
  if (plain > 0) fixes.push(found.length === 1 ? 'put the value in quotes' : 'put each value in quotes');
  if (plain < found.length) fixes.push(base64Fix(kind));

  const name = isRecord(metadata) && typeof metadata['name'] === 'string' ? ` ${metadata['name']}` : '';
  return `${String(kind)}${name}: YAML reads ${named.join(', ')}, but the API needs a string; ${fixes.join(', and ')}`;
}

/** Quotes alone would be wrong: "5432" is valid base64 for three other bytes. */
function base64Fix(kind: unknown): string {
  if (kind === 'Secret') return 'move plain text from data, which holds base64, to stringData, in quotes';
  if (kind === 'ConfigMap') return 'move plain text from binaryData, which holds base64, to data, in quotes';
  return 'encode binary fields in base64';
}

function unquotedIn(schema: Schema | undefined, value: unknown, path: string): readonly Unquoted[] {
  switch (schema?.type) {
    case 'string':
    case 'bytes': {
      const isBoolean = typeof value === 'boolean';
      return isBoolean || isNumber(value) ? [{ path, isBoolean, isBase64: schema.type === 'bytes' }] : [];
    }
    case 'list':
      if (!Array.isArray(value)) return [];
      return value.flatMap((item, index) => unquotedIn(schema.of, item, `${path}[${itemName(item) ?? index}]`));
    case 'map':
    case 'ref':
      if (!isRecord(value)) return [];
      return Object.entries(value).flatMap(([key, field]) => {
        const fieldSchema = schema.type === 'ref' ? modelSchema(schema.model).fields.get(key) : schema.of;
        return unquotedIn(fieldSchema, field, path === '' ? key : `${path}.${key}`);
      });
    default:
      return [];
  }
}

/** A variable or a container is easier to find by its name than by its index. */
function itemName(item: unknown): string | undefined {
  return isRecord(item) && typeof item['name'] === 'string' ? item['name'] : undefined;
}
