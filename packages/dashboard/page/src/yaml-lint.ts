import { isMap, isNode, isScalar, isSeq, parseDocument } from 'yaml';
import { type KindSchema, resolve, type Schema } from './schema.js';

interface Problem {
  readonly from: number;
  readonly to: number;
  readonly message: string;
}

/** Syntax errors, unknown fields and values of the wrong type. Everything else is left to the API server's dry run. */
export function lintYaml(text: string, kind: KindSchema | undefined): readonly Problem[] {
  const { errors, contents } = parseDocument(text, { prettyErrors: false });
  const clamp = (offset: number) => Math.min(offset, text.length);
  if (errors.length > 0) return errors.map(({ pos, message }) => ({ from: clamp(pos[0]), to: clamp(pos[1]), message }));
  return kind === undefined ? [] : check(kind, contents, kind.root);
}

function at(node: unknown, message: string): readonly Problem[] {
  return isNode(node) && node.range ? [{ from: node.range[0], to: node.range[1], message }] : [];
}

function typeOf(node: unknown): string | undefined {
  if (isMap(node) || isSeq(node)) return isMap(node) ? 'object' : 'array';
  if (!isScalar(node) || node.value === null) return undefined;
  return Number.isInteger(node.value) ? 'integer' : typeof node.value;
}

function check(kind: KindSchema, node: unknown, reference: Schema | undefined): readonly Problem[] {
  const schema = resolve(kind.schemas, reference);
  const found = typeOf(node);
  if (schema === undefined || found === undefined) return [];
  const { type = found, properties, additionalProperties } = schema;
  const acceptsNumbers = type === 'number' || schema.format === 'int-or-string' || reference?.$ref?.endsWith('.Quantity');
  if (type !== found && !(acceptsNumbers && ['integer', 'number'].includes(found)))
    return at(node, `Expected ${type}, found ${found}`);
  if (isSeq(node)) return node.items.flatMap((item) => check(kind, item, schema.items));
  if (!isMap(node)) return [];
  const isClosed = properties !== undefined && !additionalProperties && schema['x-kubernetes-preserve-unknown-fields'] !== true;
  return node.items.flatMap(({ key, value }) => {
    const name = String(isScalar(key) ? key.value : key);
    if (properties !== undefined && Object.hasOwn(properties, name)) return check(kind, value, properties[name]);
    if (isClosed) return at(key, `Unknown field "${name}"`);
    return check(kind, value, typeof additionalProperties === 'object' ? additionalProperties : undefined);
  });
}
