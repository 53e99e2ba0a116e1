import type { Expression } from './ast.js';
import { CostMeter } from './cost.js';
import { childrenOf } from './depth.js';
import { plan } from './interpreter.js';
import { regexOf } from './libraries/regex.js';
import type { Value } from './values.js';

const conversions: ReadonlySet<string> = new Set([
  'bool',
  'bytes',
  'double',
  'duration',
  'dyn',
  'int',
  'string',
  'timestamp',
  'type',
  'uint',
]);

function checkPattern(pattern: Value): void {
  if (typeof pattern === 'string') regexOf(pattern);
}

/**
 * Evaluates an expression that has no variables.
 * @throws CelError
 */
export function constantValue(expression: Expression): Value {
  return plan(expression)({ activation: () => undefined, meter: new CostMeter(), locals: undefined });
}

/**
 * Evaluates constant conversions and compiles constant regex patterns at compile time, as
 * Kubernetes does. An error here would occur in every evaluation.
 * @returns whether the expression itself is constant
 * @throws CelError
 */
export function checkConstants(expression: Expression): boolean {
  const constant = childrenOf(expression).map(checkConstants);
  switch (expression.kind) {
    case 'literal':
      return true;
    case 'list':
    case 'map':
      return constant.every(Boolean);
    case 'call': {
      const converts = conversions.has(expression.name) && constant.length === 1 && constant[0] === true;
      if (converts) constantValue(expression);
      const pattern = expression.args.at(-1);
      if (expression.name === 'matches' && constant.at(-1) === true && pattern !== undefined)
        checkPattern(constantValue(pattern));
      return converts;
    }
    default:
      return false;
  }
}
