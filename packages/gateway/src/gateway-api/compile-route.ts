import { errorMessage } from '@flotilla/base';
import type { CompilePattern } from '../routing/patterns.js';
import type { Action, Destination } from '../routing/rule.js';
import { destinationOf } from './backend-refs.js';
import type { Grants } from './grants.js';
import { actionOf, leadsToItself } from './route-action.js';
import { type MatchPart, readMatch } from './route-matches.js';
import { RouteProblem } from './route-problem.js';
import type { BackendRef, HTTPRoute, RouteRule } from './types.js';

/** A rule but for its hosts, which depend on the route's parents as well. */
export interface RoutePart extends MatchPart {
  readonly action: Action;
}

export interface CompiledRoute {
  readonly parts: readonly RoutePart[];
  /** What cannot be served, by the place of its rule. */
  readonly problems: ReadonlyMap<number, RouteProblem>;
  readonly ruleCount: number;
  /** What is served, though hardly anybody means it so. */
  readonly doubts: readonly string[];
  /** Everything that the route refers to. */
  readonly destinations: readonly Destination[];
}

/** What a route says, whatever its parents say to it. Never throws: definitions may let anything in. */
export function compileRoute(route: HTTPRoute, grants: Grants, compile: CompilePattern): CompiledRoute {
  const compiler = new RouteCompiler(route.metadata.namespace ?? '', grants, compile);
  const rules = Array.isArray(route.spec?.rules) ? (route.spec.rules as readonly RouteRule[]) : [{}];
  for (const [at, rule] of rules.entries()) compiler.add(at, rule);
  return { ...compiler, ruleCount: rules.length };
}

class RouteCompiler {
  readonly parts: RoutePart[] = [];
  readonly problems = new Map<number, RouteProblem>();
  readonly doubts: string[] = [];
  readonly destinations: Destination[] = [];
  readonly #namespace: string;
  readonly #grants: Grants;
  readonly #compile: CompilePattern;

  constructor(namespace: string, grants: Grants, compile: CompilePattern) {
    this.#namespace = namespace;
    this.#grants = grants;
    this.#compile = compile;
  }

  add(at: number, rule: RouteRule): void {
    try {
      const { matches = [] } = rule;
      for (const match of (matches.length === 0 ? [{}] : matches).map((one) => readMatch(one, this.#compile)))
        this.parts.push({ ...match, action: this.#actionOf(at, rule, match, matches.length) });
      if (leadsToItself(rule)) this.doubts.push(`rules[${at}] redirects requests to their own URL`);
    } catch (error) {
      this.problems.set(at, problemOf(error));
    }
  }

  /** Requests for a rule whose filters cannot be applied must not pass without them, nor fall to another rule. */
  #actionOf(at: number, rule: RouteRule, match: MatchPart, matchCount: number): Action {
    const prefix = match.pathType === 'Prefix' && matchCount <= 1 ? match.path : undefined;
    try {
      return actionOf(rule, prefix, (ref) => this.#resolve(ref));
    } catch (error) {
      const problem = problemOf(error);
      this.problems.set(at, problem);
      const refusal = { reason: problem.reason, message: `the rule for this request cannot be served: ${problem.message}` };
      const nowhere = { namespace: this.#namespace, backend: {}, refusal };
      return { choose: () => nowhere, missingCode: 500 };
    }
  }

  #resolve(ref: BackendRef): Destination {
    const destination = destinationOf(ref, this.#namespace, this.#grants);
    this.destinations.push(destination);
    return destination;
  }
}

function problemOf(error: unknown): RouteProblem {
  return error instanceof RouteProblem ? error : new RouteProblem(`failed to parse the route: ${errorMessage(error)}`);
}
