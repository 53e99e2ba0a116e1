import type { Expression } from './ast.js';
import { childrenOf } from './depth.js';
import { tokenize } from './lexer.js';
import { parse } from './parser.js';
import { namedTypes, qualifiedName } from './scope.js';
import { CelSyntaxError } from './syntax-error.js';

/** Returns why Kubernetes would not compile an expression that `compile` accepts, so that stored ones keep working. */
export function nonportableSyntax(source: string): string | undefined {
  if (!/`|kubernetes\s*\.\s*[A-Za]|\bsets\b/.test(source)) return undefined;
  try {
    const isQuoted = tokenize(source).some(({ type, text }) => type === 'identifier' && text.startsWith('`'));
    return isQuoted ? "unsupported syntax: '`'; use an index, or an escape such as __dash__" : problemIn(parse(source));
  } catch (error) {
    if (error instanceof CelSyntaxError) return undefined; // `compile` reports it.
    throw error;
  }
}

function problemIn(node: Expression): string | undefined {
  const name = node.kind === 'select' ? qualifiedName(node) : undefined;
  if (name?.startsWith('kubernetes.') && namedTypes.has(name)) return `undeclared reference to '${name}'`;
  const isSetsCall = node.kind === 'call' && node.target !== undefined && qualifiedName(node.target) === 'sets';
  if (isSetsCall && node.name === 'contains' && node.args.length === 1)
    return "'sets.contains' is a function with two arguments; rename the variable 'sets'";
  return childrenOf(node).map(problemIn).find(Boolean);
}
