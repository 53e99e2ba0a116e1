import { siteCompression } from '@flotilla/api';
import { errorMessage } from '@flotilla/base';
import { type CompressionChoice, readCompression } from '../forward/compression/choice.ts';
import type { CompilePattern } from '../routing/patterns.ts';
import type { Action, Destination } from '../routing/rule.ts';
import { weightedChoice } from '../routing/weighted-choice.ts';
import { checkGrpcFilters, grpcAction, readGrpcMatch } from './grpc-rules.ts';
import type { StreamRoute } from './port-table.ts';
import { actionOf, redirectsToSameUrl } from './route-action.ts';
import { type MatchPart, readMatch } from './route-matches.ts';
import { RouteProblem } from './route-problem.ts';
import type { BackendRef, HTTPRoute, RouteKind, RouteRule } from './types.ts';

/** A rule without its hosts, which also depend on the route's parents. */
export interface RoutePart extends MatchPart {
  readonly action: Action;
}

export interface CompiledRoute {
  readonly parts: readonly RoutePart[];
  /** Set instead of `parts` for a TLSRoute, TCPRoute or UDPRoute. */
  readonly stream?: StreamRoute;
  /** The errors of invalid rules, by rule index. */
  readonly problems: ReadonlyMap<number, RouteProblem>;
  readonly ruleCount: number;
  /** Warnings about rules that are served but are probably mistakes. */
  readonly doubts: readonly string[];
  /** All backends that the route references, including mirrors. */
  readonly destinations: readonly Destination[];
}

type Resolve = (ref: BackendRef) => Destination;

/** The fields of a rule that only the experimental channel's CRDs have. */
const experimentalFields = ['retry', 'sessionPersistence'];

/** Compiles a route independently of its listeners. Never throws, since the CRD may be lax. */
export function compileRoute(kind: RouteKind, route: HTTPRoute, resolve: Resolve, compile: CompilePattern): CompiledRoute {
  const rules = Array.isArray(route.spec?.rules) ? (route.spec.rules as readonly RouteRule[]) : [{}];
  if (kind !== 'HTTPRoute' && kind !== 'GRPCRoute') return compileStreamRoute(rules, resolve);
  const compiler = new RouteCompiler(kind === 'GRPCRoute', resolve, compile);
  const { annotations = {} } = route.metadata;
  const compression = readCompression(kind === 'HTTPRoute' ? annotations : {}, (problem) => compiler.doubts.push(problem));
  if (kind === 'GRPCRoute' && siteCompression.annotation in annotations)
    compiler.doubts.push(`${siteCompression.annotation} has no effect on a GRPCRoute`);
  for (const [at, rule] of rules.entries()) compiler.add(at, rule, compression);
  return { ...compiler, ruleCount: rules.length };
}

/** Whether the route has at least one valid rule. */
export function isAccepted({ problems, ruleCount }: CompiledRoute): boolean {
  return problems.size < ruleCount;
}

/** These rules have no matches, so their backends form one list. */
function compileStreamRoute(rules: readonly RouteRule[], resolve: Resolve): CompiledRoute {
  const problems = new Map<number, RouteProblem>();
  const readBackends = () =>
    rules.flatMap(({ backendRefs = [] }) => backendRefs).map((ref) => ({ item: resolve(ref), weight: ref.weight ?? 1 }));
  const backends = attempt(problems, 0, readBackends) ?? [];
  const destinations = backends.map(({ item }) => item);
  const stream = {
    choose: weightedChoice(backends),
    destinations: backends.flatMap(({ item, weight }) => (weight > 0 ? item : [])),
  };
  return { parts: [], stream, problems, ruleCount: 1, doubts: [], destinations };
}

class RouteCompiler {
  readonly parts: RoutePart[] = [];
  readonly problems = new Map<number, RouteProblem>();
  readonly doubts: string[] = [];
  readonly destinations: Destination[] = [];
  readonly #isGrpc: boolean;
  readonly #resolve: Resolve;
  readonly #compile: CompilePattern;

  constructor(isGrpc: boolean, resolve: Resolve, compile: CompilePattern) {
    this.#isGrpc = isGrpc;
    this.#resolve = resolve;
    this.#compile = compile;
  }

  /** The valid matches of an invalid rule respond with an error: their requests must not skip a filter, or match another rule. */
  add(at: number, rule: RouteRule, compression: CompressionChoice): void {
    const guarded = <T>(read: () => T) => attempt(this.problems, at, read);
    guarded(() => {
      const { matches = [] } = rule;
      const read = (match: object) => guarded(() => (this.#isGrpc ? readGrpcMatch : readMatch)(match, this.#compile)) ?? [];
      for (const match of (matches.length === 0 ? [{}] : matches).flatMap(read)) {
        const prefix = match.pathType === 'Prefix' && matches.length <= 1 ? match.path : undefined;
        const valid = this.problems.has(at) ? undefined : guarded(() => this.#actionOf(rule, prefix));
        const action = valid ?? closedAction(problemOf(this.problems.get(at)));
        this.parts.push({ ...match, action: this.#isGrpc ? grpcAction(action) : { ...action, compression } });
      }
      if (redirectsToSameUrl(rule)) this.doubts.push(`rules[${at}] redirects requests to their own URL`);
      for (const field of experimentalFields)
        if (Object.hasOwn(rule, field)) this.doubts.push(`rules[${at}].${field} is not supported and is ignored`);
    });
  }

  #actionOf(rule: RouteRule, prefix: string | undefined): Action {
    if (this.#isGrpc) checkGrpcFilters(rule);
    return actionOf(rule, prefix, (ref) => {
      const destination = this.#resolve(ref);
      this.destinations.push(destination);
      return destination;
    });
  }
}

function closedAction({ reason, message }: RouteProblem): Action {
  const refusal = { reason, message: `the rule for this request cannot be served: ${message}` };
  return { choose: () => ({ namespace: '', backend: {}, refusal }), missingCode: 500 };
}

/** Runs `read`, and records its error as the problem of the rule `at`. */
function attempt<T>(problems: Map<number, RouteProblem>, at: number, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    problems.set(at, problemOf(error));
    return undefined;
  }
}

function problemOf(error: unknown): RouteProblem {
  return error instanceof RouteProblem ? error : new RouteProblem(`failed to parse the route: ${errorMessage(error)}`);
}
