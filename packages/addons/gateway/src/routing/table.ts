import { compareText } from '@flotilla/base';
import type { Asked } from './request-match.js';
import type { Rule } from './rule.js';

const pathTypes: readonly Rule['pathType'][] = ['Exact', 'Pattern', 'Prefix', 'rest'];

/** Indexes rules by host, and finds the most specific one that matches a request. */
export class RoutingTable {
  /** The rules by host. The key is '' for rules without a host, and `*.example.com` for a wildcard. */
  readonly #hosts = new Map<string, Rule[]>();
  #hasWildcards = false;
  /** Conflict messages, by the UID of the object that lost. */
  readonly #taken = new Map<string, string[]>();

  constructor(rules: readonly Rule[]) {
    const known = new Map<string, Rule>();
    for (const rule of [...rules].sort((a, b) => compareText(a.owner.age, b.owner.age))) {
      const { host } = rule;
      const others = this.#hosts.get(host);
      if (others === undefined) this.#hosts.set(host, [rule]);
      else others.push(rule);
      if (host.startsWith('*')) this.#hasWildcards = true;
      if (rule.match === undefined) this.#noteConflict(known, rule);
    }
    // The sort is stable, so equally specific rules stay oldest first.
    for (const all of this.#hosts.values()) all.sort(bySpecificity);
  }

  find(asked: Asked): Rule | undefined {
    const { host } = asked;
    let found = firstOf(this.#hosts.get(host), asked);
    if (this.#hasWildcards) {
      for (let dot = host.indexOf('.'); found === undefined && dot >= 0; dot = host.indexOf('.', dot + 1))
        found = firstOf(this.#hosts.get(`*${host.slice(dot)}`), asked);
    }
    return found ?? firstOf(this.#hosts.get(''), asked);
  }

  /** Describes the rules of an object that are shadowed by an older object. */
  conflictsOf(uid: string): readonly string[] {
    return this.#taken.get(uid) ?? [];
  }

  #noteConflict(known: Map<string, Rule>, rule: Rule): void {
    const { owner, host, path, pathType } = rule;
    const key = `${host} ${pathType} ${path}`;
    const older = known.get(key);
    if (older === undefined) known.set(key, rule);
    if (older === undefined || older.owner.uid === owner.uid || rule.isLeftover === true) return;
    const { kind, namespace, name } = older.owner;
    const problem = `"${host}${path || '/'}" conflicts with the older ${kind === 'Ingress' ? 'ingress' : kind} "${namespace}/${name}", which takes precedence`;
    const others = this.#taken.get(owner.uid);
    if (others === undefined) this.#taken.set(owner.uid, [problem]);
    else others.push(problem);
  }
}

function firstOf(rules: readonly Rule[] | undefined, asked: Asked): Rule | undefined {
  return rules?.find((rule) => matches(rule, asked));
}

function matches(rule: Rule, asked: Asked): boolean {
  if (!matchesPath(rule, asked)) return false;
  if (rule.isForHost !== undefined && !rule.isForHost(asked.host)) return false;
  return rule.match === undefined || asked.has(rule.match);
}

/** Prefixes match whole segments: `/foo` matches `/foo/bar`, but not `/foobar`. */
function matchesPath({ owner, pathType, path, isPath }: Rule, request: Asked): boolean {
  const asked = owner.kind === 'Ingress' ? request.decodedPath : request.path;
  if (isPath !== undefined) return isPath(asked, request);
  if (pathType === 'Prefix')
    return path === '' || (asked.startsWith(path) && (asked.length === path.length || asked[path.length] === '/'));
  return pathType === 'rest' || asked === path;
}

/** Gateway API precedence: path, then method, then number of header and query matches. */
function bySpecificity(a: Rule, b: Rule): number {
  return (
    pathTypes.indexOf(a.pathType) - pathTypes.indexOf(b.pathType) ||
    b.path.length - a.path.length ||
    Number(b.match?.method !== undefined) - Number(a.match?.method !== undefined) ||
    (b.match?.headers.length ?? 0) - (a.match?.headers.length ?? 0) ||
    (b.match?.queryParams.length ?? 0) - (a.match?.queryParams.length ?? 0)
  );
}
