import type { IngressBackend, Persisted } from '@flotilla/api';
import type { Access } from '../access/access.js';
import type { Change } from '../forward/change.js';
import type { Cors } from '../forward/cors.js';
import type { ProxyOptions } from '../forward/exchange.js';
import type { Redirect } from '../forward/redirect.js';
import type { MatchBudget, RequestMatch } from './request-match.js';

/** The object that says a rule. */
export interface Owner {
  readonly kind: 'Ingress' | 'HTTPRoute';
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Of two that say different things of the same requests, the one with the lesser age text counts: the older one, or the first by name. */
  readonly age: string;
}

/** Why nobody is there, with the Gateway API's reason for its `ResolvedRefs` condition. */
export interface Missing {
  readonly reason: string;
  readonly message: string;
}

/** Where a request may go, by name; the pods behind it are looked up for each request. */
export interface Destination {
  readonly namespace: string;
  readonly backend: IngressBackend;
  /** Why no request may go there, whatever is behind the name. */
  readonly refusal?: Missing;
  /** Only pods are meant, not what an ExternalName names: that could be what nobody has granted. */
  readonly isInternal?: boolean;
  /** What becomes of requests on their way there, and of the answers. */
  readonly change?: Change;
}

export interface Mirror {
  readonly destination: Destination;
  /** Whether this request is one of those that are copied. */
  isDue(): boolean;
}

/** What is done with the requests that a rule is for. */
export interface Action {
  /** Whose turn it is. @returns undefined when the rule has no backends */
  choose(): Destination | undefined;
  /** The status code when a backend is not there at all; one without endpoints is always 503. */
  readonly missingCode: 500 | 503;
  /** Answers in the place of the backends. */
  readonly redirect?: Redirect;
  readonly access?: Access | undefined;
  readonly proxy?: ProxyOptions;
  /** @param query with its question mark @returns the path and query for the backend */
  readonly rewrite?: (decodedPath: string, query: string) => string;
  readonly cors?: Cors;
  readonly mirrors?: readonly Mirror[];
  /** How long the whole answer may take; 0: as long as it wants. */
  readonly timeoutMs?: number;
}

/** What Ingresses and HTTPRoutes are made into: which requests, and what is done with them. */
export interface Rule {
  readonly owner: Owner;
  /** `foo.example.com`, `*.example.com`, or '' for every host. In lower case. */
  readonly host: string;
  /** Which of the hosts that match are meant; undefined: all. */
  readonly isForHost?: (host: string) => boolean;
  /** `rest`: whatever no other rule is for. A prefix has no slash at its end. */
  readonly pathType: 'Exact' | 'Pattern' | 'Prefix' | 'rest';
  readonly path: string;
  /** Replaces the comparison with `path`; `pathType` then only ranks the rule. */
  readonly isPath?: (path: string, budget?: MatchBudget) => boolean;
  /** What else the request must have. */
  readonly match?: RequestMatch;
  /** Of a default backend: it is for what others leave over, and no conflict when they leave nothing. */
  readonly isLeftover?: boolean;
  /** Which server it is for; undefined: both. */
  readonly server?: 'http' | 'https';
  readonly action: Action;
}

export function ownerOf(kind: Owner['kind'], { metadata }: Persisted): Owner {
  const { namespace = '', name, uid, creationTimestamp } = metadata;
  return { kind, namespace, name, uid, age: `${creationTimestamp} ${namespace}/${name}` };
}
