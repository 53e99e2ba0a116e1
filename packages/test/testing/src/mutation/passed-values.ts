// Stryker changes operators and literals, but never which value a call or a record gets. This adds such mutants.
import { type AnyNode, type CallExpression, type NewExpression, type Program, parse } from 'acorn';
import { ancestor, simple } from 'acorn-walk';

export type ValueKind = 'flag' | 'time' | 'name';

/** An argument, or a value that a property gets in an object literal or by assignment. */
export interface PassedValue {
  readonly id: string;
  readonly kind: ValueKind;
  readonly text: string;
  /** Both count from 0. */
  readonly line: number;
  readonly column: number;
}

interface Found {
  readonly node: AnyNode;
  readonly kind: ValueKind;
  readonly isShorthand: boolean;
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
  const values: PassedValue[] = [];
  let marked = '';
  let copied = 0;
  for (const { node, kind, isShorthand } of findPassedValues(code)) {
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

function findPassedValues(code: string): Found[] {
  const program = parse(code, { ecmaVersion: 'latest', sourceType: 'module', locations: true });
  const functions = functionNames(program);
  const found: Found[] = [];

  const consider = (given: AnyNode, ancestors: readonly AnyNode[], isShorthand = false): void => {
    const node = given.type === 'LogicalExpression' && given.operator === '??' ? given.left : given;
    const kind = kindOf(node);
    // In `filter(isReady)`, the name is a flag's, but no change of the value would have an effect.
    const isPredicate = kind === 'flag' && node.type === 'Identifier' && functions.has(node.name);
    if (kind !== undefined && !isPredicate && !ancestors.some(onlyReports)) found.push({ node, kind, isShorthand });
  };
  const considerArguments = (call: CallExpression | NewExpression, _state: unknown, ancestors: readonly AnyNode[]): void => {
    for (const argument of call.arguments) consider(argument, ancestors);
  };

  ancestor(program, {
    CallExpression: considerArguments,
    NewExpression: considerArguments,
    AssignmentExpression({ operator, left, right }, _state, ancestors) {
      if (operator === '=' && left.type === 'MemberExpression') consider(right, ancestors);
    },
    ObjectExpression({ properties }, _state, ancestors) {
      for (const one of properties) if (one.type === 'Property') consider(one.value, ancestors, one.shorthand);
    },
  });
  return found.sort((a, b) => a.node.start - b.node.start);
}

/** The names of a module's functions, and of its imports, which may be functions. */
function functionNames(program: Program): ReadonlySet<string> {
  const names = new Set<string>();
  simple(program, {
    ImportSpecifier: ({ local }) => names.add(local.name),
    FunctionDeclaration: ({ id }) => id && names.add(id.name),
    VariableDeclarator({ id, init }) {
      if (id.type === 'Identifier' && init?.type === 'ArrowFunctionExpression') names.add(id.name);
    },
  });
  return names;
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
