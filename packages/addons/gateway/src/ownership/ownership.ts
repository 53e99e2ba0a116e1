import { createHash } from 'node:crypto';
import { type HostClaim, HostnameOwners, withRecordedAge } from '@flotilla/controller-kit';
import type { ClientAuth } from '../access/client-certificates.js';
import { acmeChallengePrefix } from '../forward/paths.js';
import type { MatchableRequest } from '../routing/request-match.js';
import { isSharedEntry, type Rule } from '../routing/rule.js';
import { type AgeRecords, ClaimAges, type RankedClaim } from './seniority.js';

export interface SharedClaim extends HostClaim {
  readonly clientAuth?: ClientAuth | undefined;
}

/** What one Ingress declares, or all Gateways and routes together. */
export interface RoutingDeclarations {
  /** Includes the objects that are not served, so that a change of class counts as an edit. */
  readonly uids: readonly string[];
  readonly rules: readonly Rule[];
  readonly claims: readonly SharedClaim[];
}

interface Source {
  readonly declared: RoutingDeclarations;
  readonly ranked: readonly RankedClaim[];
  /** The declared rules and claims, with their recorded ages. */
  readonly rules: readonly Rule[];
  readonly claims: readonly SharedClaim[];
}

/** Decides who may use each hostname of the address that Ingresses and Gateways share, and whose certificates it has. */
export class Ownership {
  readonly #owners = new HostnameOwners<SharedClaim>();
  readonly #sources = new Map<string, Source>();
  readonly #records: AgeRecords;
  readonly #seniority: ClaimAges;
  #applied: AgeRecords['data'] = {};
  #clientAuthCount = 0;
  /** False while the cluster keeps the behavior of an earlier release, in which the best rule of any namespace wins. */
  readonly isEnforced: () => boolean;

  constructor(records: AgeRecords, isEnforced: () => boolean) {
    this.#records = records;
    this.#seniority = new ClaimAges(records);
    this.isEnforced = isEnforced;
  }

  /**
   * @param isFirst true for the first list of these objects
   * @returns the rules to replace in the routing tables, and the keys of the sources whose problems may have changed
   */
  update(
    changes: ReadonlyMap<string, RoutingDeclarations | undefined>,
    isFirst: boolean,
  ): { readonly removed: readonly Rule[]; readonly added: readonly Rule[]; readonly affected: readonly string[] } {
    const all = new Map([...this.#withChangedRecords(), ...changes]);
    const before = [...all.keys()].flatMap((key) => this.#sources.get(key) ?? []);
    const next = [...all].flatMap(([key, declared]) => (declared ? { key, declared, ranked: rankedOf(declared) } : []));
    const known = new Set(before.flatMap(({ declared }) => declared.uids));
    this.#seniority.update(
      before.flatMap(({ ranked }) => ranked),
      next.flatMap(({ ranked }) => ranked),
      (uid) => (isFirst || !this.isEnforced() ? 'listed' : known.has(uid) ? 'edited' : 'created'),
    );
    this.#applied = this.#records.data;
    for (const key of all.keys()) this.#sources.delete(key);
    const after = next.map(({ key, declared, ranked }) => {
      const rules = declared.rules.map((rule) => this.#aged(rule));
      const source = { declared, ranked, rules, claims: declared.claims.map((claim) => withRecordedAge(claim, this.#applied)) };
      this.#sources.set(key, source);
      return source;
    });
    const [lost, gained] = [before.flatMap(({ claims }) => claims), after.flatMap(({ claims }) => claims)];
    this.#owners.update(lost, gained);
    this.#clientAuthCount += gained.filter((one) => one.clientAuth).length - lost.filter((one) => one.clientAuth).length;
    const affected = this.#sharingHostsWith([...lost, ...gained]);
    return { removed: before.flatMap(({ rules }) => rules), added: after.flatMap(({ rules }) => rules), affected };
  }

  /** Whether a rule may respond to a request. A route has the permissions of its Gateway, which has admitted it. */
  permits(rule: Rule, { host, decodedPath }: MatchableRequest): boolean {
    const namespace = rule.gatewayNamespace ?? rule.owner.namespace;
    const { reservedAgainst, owner, certificateHolder = namespace } = this.#owners.of(host);
    if (reservedAgainst(namespace) !== undefined) return false;
    // Responding to ACME challenges is enough to obtain a certificate for the host.
    return namespace === owner || namespace === certificateHolder || !decodedPath.startsWith(acmeChallengePrefix);
  }

  /** The namespaces whose certificates a host may get, in order. */
  certificateSources(host: string): readonly string[] {
    const { certificateHolder, claims } = this.#owners.of(host);
    const others = claims.filter(({ use }) => use === 'certificate').map(({ namespace }) => namespace);
    return certificateHolder === undefined ? [] : [...new Set([certificateHolder, ...others])];
  }

  /** The client certificates that the owner of a host requires. They apply to all its paths, because the handshake comes first. */
  clientAuthOf(host: string): ClientAuth | undefined {
    if (this.#clientAuthCount === 0) return undefined;
    const { owner, claims } = this.#owners.of(host);
    const own = claims.filter(({ namespace, use }) => namespace === owner && use === 'rules');
    const closest = own.find((one) => one.host === host) ?? own.toSorted((a, b) => b.host.length - a.host.length)[0];
    return own.find((one) => one.host === closest?.host && one.clientAuth)?.clientAuth;
  }

  /** Describes the claims of a source that others have made first. */
  problemsOf(key: string): readonly { readonly uid: string; readonly message: string }[] {
    return (this.#sources.get(key)?.claims ?? []).flatMap((claim) => {
      const message = this.#conflictOf(claim) ?? this.#clientAuthConflictOf(claim);
      return message === undefined ? [] : { uid: claim.uid, message };
    });
  }

  #conflictOf({ host, namespace, use }: SharedClaim): string | undefined {
    const { reservedAgainst, certificateHolder } = this.#owners.of(host);
    const listener = reservedAgainst(namespace);
    const note = this.isEnforced() ? '' : ' (not enforced while the cluster keeps legacy.flotilla.local/unowned-hostnames)';
    if (listener !== undefined)
      return `host "${host}" belongs to Gateway "${listener.namespace}/${listener.name}": use another host, or admit this namespace in the listener's allowedRoutes${note}`;
    if (use !== 'certificate' || certificateHolder === namespace) return undefined;
    return `the certificate of namespace "${certificateHolder}" takes precedence for host "${host}": remove this one${note}`;
  }

  #clientAuthConflictOf({ host, clientAuth }: SharedClaim): string | undefined {
    if (clientAuth === undefined || this.clientAuthOf(host)?.secret === clientAuth.secret) return undefined;
    return `host "${host}" is closed for this Ingress: a host has one auth-tls-secret, set by the namespace that used it first`;
  }

  #aged(rule: Rule): Rule {
    if (this.#applied[rule.owner.uid] === undefined) return rule;
    return { ...rule, owner: { ...rule.owner, age: withRecordedAge(pathClaimOf(rule), this.#applied).age } };
  }

  #withChangedRecords(): readonly (readonly [string, RoutingDeclarations])[] {
    const { data } = this.#records;
    if (data === this.#applied) return [];
    return [...this.#sources]
      .filter(([, { declared }]) => declared.uids.some((uid) => data[uid] !== this.#applied[uid]))
      .map(([key, { declared }]) => [key, declared]);
  }

  #sharingHostsWith(claims: readonly SharedClaim[]): readonly string[] {
    const hosts = new Set(claims.map(({ host }) => host));
    if (hosts.size === 0) return [];
    const suffixes = [...hosts].filter((host) => host.startsWith('*')).map((host) => host.slice(1));
    const isAffected = ({ host }: SharedClaim) => hosts.has(host) || suffixes.some((suffix) => host.endsWith(suffix));
    return [...this.#sources].filter(([, source]) => source.claims.some(isAffected)).map(([key]) => key);
  }
}

function rankedOf({ rules, claims }: RoutingDeclarations): readonly RankedClaim[] {
  return [...claims, ...rules.filter(({ server }) => server === undefined || isSharedEntry(server)).map(pathClaimOf)];
}

function pathClaimOf({ owner, gatewayNamespace = owner.namespace, host, pathType, path, isPath, canary }: Rule): RankedClaim {
  const identity = JSON.stringify([pathType, path, isPath !== undefined, canary !== undefined]);
  const use = createHash('sha256').update(identity).digest('base64url').slice(0, 16);
  return { uid: owner.uid, namespace: gatewayNamespace, host, use, age: owner.age };
}
