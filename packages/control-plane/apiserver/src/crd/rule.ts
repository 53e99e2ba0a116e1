import type { StructuralSchema } from '@flotilla/api';
import { CelCompileError, CelError, type CelType, celTypes, compile, optionalOf, type Program } from '@flotilla/cel';

export type Rule = NonNullable<StructuralSchema['x-kubernetes-validations']>[number];

/** A compiled `x-kubernetes-validations` rule. */
export interface CompiledRule {
  readonly rule: Rule;
  readonly program: Program;
  /**
   * Marks a transition rule, which is skipped without an old value unless `optionalOldSelf` is set.
   */
  readonly usesOldSelf: boolean;
  readonly message: Program | undefined;
}

/** A compilation error and the field of the rule that caused it. */
export interface RuleProblem {
  readonly member: 'rule' | 'messageExpression';
  readonly detail: string;
}

/**
 * Compiles one `x-kubernetes-validations` rule.
 * @param type the CEL type of `self`
 */
export function compileRule(rule: Rule, type: CelType): CompiledRule | RuleProblem {
  const source = rule.rule;
  const old = rule.optionalOldSelf === true ? optionalOf(type) : type;
  const plain = new Map([['self', type]]);
  const both = new Map([...plain, ['oldSelf', old] as const]);
  const alone = attempt(source, plain);
  const program = 'failure' in alone ? attempt(source, both) : alone;
  if ('failure' in program) return { member: 'rule', detail: program.failure };
  if (program.resultProblem(celTypes.bool) !== undefined) {
    return { member: 'rule', detail: 'cel expression must evaluate to a bool' };
  }
  const usesOldSelf = 'failure' in alone;
  if (rule.messageExpression === undefined || rule.messageExpression === '') {
    return { rule, program, usesOldSelf, message: undefined };
  }
  const message = attempt(rule.messageExpression, both);
  if ('failure' in message) {
    return { member: 'messageExpression', detail: `messageExpression ${message.failure.replace(/^program /, '')}` };
  }
  if (message.resultProblem(celTypes.string) !== undefined) {
    return { member: 'messageExpression', detail: 'messageExpression must evaluate to a string' };
  }
  return { rule, program, usesOldSelf, message };
}

function attempt(source: string, variables: ReadonlyMap<string, CelType>): Program | { readonly failure: string } {
  try {
    return compile(source, variables);
  } catch (error) {
    if (error instanceof CelCompileError) return { failure: `compilation failed: ${error.message}` };
    if (error instanceof CelError) return { failure: `program instantiation failed: ${error.message}` };
    throw error;
  }
}
