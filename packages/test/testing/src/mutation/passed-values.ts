// Stryker changes operators and literals, but never which value a call or a record gets. This adds such mutants.
import { type AnyNode, parse } from 'acorn';
import { ancestor } from 'acorn-walk';

export type ValueKind = 'flag' | 'time' | 'name';

/** An argument, or the value of a property in an object literal. */
export interface PassedValue {
  readonly id: string;
  readonly kind: ValueKind;
  readonly text: string;
  /** Both count from 0. */
  readonly line: number;
  readonly column: number;
}

/** Compiled code has no types, so a value's name tells what it is. */
const kindsByName: readonly (readonly [RegExp, ValueKind])[] = [
  [/^(?:dryRun|force|(?:is|has|keeps?|deletes?|skips?|allows?)[A-Z]\w*)$/, 'flag'],
  [/^now$|(?:Ms|Seconds|Time|Timestamp|At)$/, 'time'],
  [/^(?:name|namespace|uid|resourceVersion)$|(?:Name|Uid)$/, 'name'],
];

/** The global function that marked code calls. `worker.ts` defines it. */
const marker = '__passOn';

/** Wraps each flag, time and name that the code passes on in a call of `marker`. Lines keep their numbers. */
export function markPassedValues(code: string, idPrefix: string): { readonly code: string; readonly values: PassedValue[] } {
  const found: { readonly node: AnyNode; readonly kind: ValueKind; readonly isShorthand: boolean }[] = [];
  const consider = (given: AnyNode, ancestors: readonly AnyNode[], isShorthand = false): void => {
    const node = given.type === 'LogicalExpression' && given.operator === '??' ? given.left : given;
    const kind = kindOf(node);
    if (kind !== undefined && !ancestors.some(onlyReports)) found.push({ node, kind, isShorthand });
  };
  ancestor(parse(code, { ecmaVersion: 'latest', sourceType: 'module', locations: true }), {
    CallExpression(call, _state, ancestors) {
      for (const argument of call.arguments) consider(argument, ancestors);
    },
    ObjectExpression({ properties }, _state, ancestors) {
      for (const one of properties) if (one.type === 'Property') consider(one.value, ancestors, one.shorthand);
    },
  });

  const values: PassedValue[] = [];
  let marked = '';
  let copied = 0;
  for (const { node, kind, isShorthand } of found.sort((a, b) => a.node.start - b.node.start)) {
    const id = `${idPrefix}.${values.length}`;
    const text = code.slice(node.start, node.end);
    const { line = 1, column = 0 } = node.loc?.start ?? {};
    values.push({ id, kind, text, line: line - 1, column });

    const key = isShorthand ? `${text}: ` : '';
    marked += `${code.slice(copied, node.start)}${key}${marker}('${id}', '${kind}', ${text})`;
    copied = node.end;
  }
  return { code: marked + code.slice(copied), values };
}

/** Restores marked code for printing. A marked value has no parentheses other than `()`. */
export function withoutMarks(code: string): string {
  return code.replace(new RegExp(`${marker}\\([^,]+,[^,]+,\\s*((?:[^()]|\\(\\))*)\\)`, 'g'), '$1');
}

function kindOf(node: AnyNode): ValueKind | undefined {
  if (node.type === 'Literal') return typeof node.value === 'boolean' ? 'flag' : undefined;
  const name = lastName(node);
  return name === undefined ? undefined : kindsByName.find(([pattern]) => pattern.test(name))?.[1];
}

/** The last name in a chain such as `pod.metadata?.name` or `clock.wallMs()`; undefined for any other expression. */
function lastName(node: AnyNode): string | undefined {
  switch (node.type) {
    case 'Identifier':
    case 'PrivateIdentifier':
      return node.name;
    case 'ThisExpression':
      return 'this';
    case 'ChainExpression':
      return lastName(node.expression);
    case 'CallExpression':
      return node.arguments.length === 0 ? lastName(node.callee) : undefined;
    case 'MemberExpression':
      return node.computed || lastName(node.object) === undefined ? undefined : lastName(node.property);
    default:
      return undefined;
  }
}

/** A wrong value in an error or a log entry changes only its text. */
function onlyReports(node: AnyNode): boolean {
  if (node.type === 'ThrowStatement') return true;
  return node.type === 'CallExpression' && ['trace', 'debug', 'info', 'warn', 'error'].includes(lastName(node.callee) ?? '');
}
