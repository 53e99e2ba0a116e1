import { isNumber, isRecord } from '../json.js';
import { type ApplySchema, deduceSchema, type ScalarSchema } from './apply-schema.js';
import { eachChild } from './each-child.js';
import { goSyntax, goText } from './go-text.js';
import { ElementError, elementText } from './path-element.js';

interface Shape {
  readonly fits: (value: unknown) => boolean;
  /** The name of the shape in an error. */
  readonly name: string;
  /** How an error shows a value that does not fit. */
  readonly show: (value: unknown) => string;
}

const shapes: Readonly<Record<ScalarSchema['type'] | 'map' | 'list', Shape>> = {
  map: { fits: isRecord, name: 'map', show: goPointer },
  list: { fits: Array.isArray, name: 'list', show: goPointer },
  string: { fits: (value) => typeof value === 'string', name: 'string', show: goWrapper },
  numeric: { fits: isNumber, name: 'numeric (int or float)', show: goTypeName },
  boolean: { fits: (value) => typeof value === 'boolean', name: 'boolean', show: goPointer },
  untyped: { fits: (value) => typeof value !== 'object', name: 'any scalar', show: goPointer },
};

interface Problem {
  /** Relative to the value that was checked. Paths are built on the way up, so a valid configuration builds none. */
  readonly path: string;
  readonly text: string;
}

const noProblems: readonly Problem[] = [];

/**
 * Checks an applied configuration against the schema. Returns errors with their paths, such as
 * `.spec.replica: field not declared in schema`. The messages match those of structured-merge-diff,
 * because users search for them.
 */
export function configProblems(schema: ApplySchema, config: unknown): readonly string[] {
  return problemsOf(schema, config).map(({ path, text }) => (path === '' ? text : `${path}: ${text}`));
}

function problemsOf(schema: ApplySchema | undefined, value: unknown): readonly Problem[] {
  if (schema === undefined) return [{ path: '', text: 'field not declared in schema' }];
  if (value === null || value === undefined) return noProblems;

  const type = deduceSchema(schema, value);
  const { fits, name, show } = shapes[type.kind === 'scalar' ? type.type : type.kind];
  if (!fits(value)) return [{ path: '', text: `expected ${name}, got ${show(value)}` }];
  return type.kind === 'scalar' ? noProblems : problemsOfChildren(type, value);
}

/** A list is checked up to its first item without a valid key. */
function problemsOfChildren(schema: ApplySchema, parent: unknown): readonly Problem[] {
  const problems: Problem[] = [];
  const keys = schema.kind === 'list' ? new Set<string>() : undefined;
  let index = 0;

  try {
    eachChild(schema, parent, (element, childSchema, child) => {
      if (keys?.has(element)) problems.push({ path: '', text: `duplicate entries for key ${elementText(element)}` });
      keys?.add(element);
      index++;

      const below = problemsOf(childSchema, child);
      if (below.length === 0) return;
      const step = elementText(element);
      for (const { path, text } of below) problems.push({ path: step + path, text });
    });
  } catch (error) {
    if (!(error instanceof ElementError)) throw error;
    problems.push({ path: '', text: `element ${index}: ${error.message}` });
  }
  return problems;
}

function goPointer(value: unknown): string {
  return `&{${goText(value)}}`;
}

function goWrapper(value: unknown): string {
  return `&value.valueUnstructured{Value:${goSyntax(value)}}`;
}

function goTypeName(value: unknown): string {
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'boolean') return 'bool';
  return isRecord(value) ? 'map[string]interface {}' : typeof value;
}
