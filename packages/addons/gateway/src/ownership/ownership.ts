import { createHash } from 'node:crypto';
import { HostnameOwners, type HostnameRecords, withRecordedAge } from '@flotilla/controller-kit';
import type { ClientAuth } from '../access/client-certificates.ts';
import { acmeChallengePrefix } from '../forward/paths.ts';
import type { MatchableRequest } from '../routing/request-match.ts';
import { isSharedEntry, type Rule } from '../routing/rule.ts';
import { type ChallengeClaim, challengeProblem, isChallengeRule, maySolve } from './challenges.ts';
import { consentProblem, otherUsers } from './host-reports.ts';
import type { RecordFacts } from './plan-records.ts';
import { type AgeRecords, ClaimAges, type RankedClaim } from './seniority.ts';

export interface SharedClaim extends ChallengeClaim {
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
  /** The rules for ACME challenges, whose hosts may have no claim. */
  readonly solvers: readonly Rule[];
}

/** What the owner of an object should know about its hosts. */
export interface HostNotice {
  readonly uid: string;
  /** `shared` names the other users of a host. */
  readonly kind: 'rejected' | 'shared';
  readonly message: string;
}

interface OwnershipDeps {
  readonly ages: AgeRecords;
  readonly hostnames: { readonly records: HostnameRecords };
}

/** Decides who may use each hostname of the address that Ingresses and Gateways share, and whose certificates it has. */
export class Ownership {
  readonly #deps: OwnershipDeps;
  readonly #owners = new HostnameOwners<SharedClaim>();
  #hostnames: HostnameRecords = new Map();
  readonly #sources = new Map<string, Source>();
  readonly #records: AgeRecords;
  readonly #seniority: ClaimAges;
  #applied: AgeRecords['data'] = {};
  #clientAuthCount = 0;

  constructor(deps: OwnershipDeps) {
    this.#deps = deps;
    this.#records = deps.ages;
    this.#seniority = new ClaimAges(deps.ages);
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
      (uid) => {
        if (isFirst) return 'listed';
        return known.has(uid) ? 'edited' : 'created';
      },
    );
    this.#applied = this.#records.data;
    for (const key of all.keys()) this.#sources.delete(key);
    const after = next.map(({ key, declared, ranked }) => {
      const rules = declared.rules.map((rule) => this.#aged(rule));
      const claims = declared.claims.map((claim) => withRecordedAge(claim, this.#applied));
      const source = { declared, ranked, rules, claims, solvers: rules.filter(isShared).filter(isChallengeRule) };
      this.#sources.set(key, source);
      return source;
    });
    const [lost, gained] = [before.flatMap(({ claims }) => claims), after.flatMap(({ claims }) => claims)];
    this.#owners.update(lost, gained);
    this.#clientAuthCount += gained.filter((claim) => claim.clientAuth).length - lost.filter((claim) => claim.clientAuth).length;
    const affected = this.#sharingHostsWith([...[...lost, ...gained].map(({ host }) => host), ...this.#adoptHostnames()]);
    return { removed: before.flatMap(({ rules }) => rules), added: after.flatMap(({ rules }) => rules), affected };
  }

  /** Whether a rule may respond to a request. A route has the permissions of its Gateway, which has admitted it. */
  permits(rule: Rule, { host, decodedPath }: MatchableRequest): boolean {
    if (decodedPath.startsWith(acmeChallengePrefix)) return maySolve(rule, host, this.#owners);
    return this.mayUse(rule, host);
  }

  /** Whether a rule may serve a host, apart from its ACME challenges. */
  mayUse(rule: Rule, host: string): boolean {
    const namespace = rule.gatewayNamespace ?? rule.owner.namespace;
    const { reservedAgainst, sharesWith } = this.#owners.of(host);
    return reservedAgainst(namespace) === undefined && (sharesWith(namespace) || sharesWith(rule.owner.namespace));
  }

  isOwned(host: string): boolean {
    return this.#owners.of(host).holder !== undefined;
  }

  /** The namespace that decides how the TLS connections of a host are handled. */
  ownerOf(host: string): string | undefined {
    const { holder, owner } = this.#owners.of(host);
    return holder ?? owner;
  }

  /** Whether a rule is of the namespace that holds a host, and so comes before older ones. */
  isHolders({ owner, gatewayNamespace }: Rule, host: string): boolean {
    const { holder } = this.#owners.of(host);
    return holder !== undefined && (holder === owner.namespace || holder === gatewayNamespace);
  }

  /** What `planRecords` needs to know; undefined unless it is up to date with these records. */
  recordFacts(records: HostnameRecords): Pick<RecordFacts, 'records' | 'claims' | 'holderOf'> | undefined {
    if (records !== this.#hostnames) return undefined;
    const claims = [...this.#sources.values()]
      .flatMap((source) => source.claims)
      .filter(({ host, use }) => use !== 'certificate' || !host.startsWith('*'));
    return { records, claims, holderOf: (host) => this.#owners.of(host).holder };
  }

  /** The namespaces whose certificates a host may get, in order. */
  certificateSources(host: string): readonly string[] {
    const { certificateHolder, claims } = this.#owners.of(host);
    const others = claims.filter(({ use }) => use === 'certificate').map(({ namespace }) => namespace);
    return [...new Set([certificateHolder, ...others, this.ownerOf(host)])].filter((namespace) => namespace !== undefined);
  }

  /** The client certificates that the owner of a host requires. They apply to all its paths, because the handshake comes first. */
  clientAuthOf(host: string): ClientAuth | undefined {
    if (this.#clientAuthCount === 0) return undefined;
    const { owner, claims } = this.#owners.of(host);
    const own = claims.filter(({ namespace, use }) => namespace === owner && use === 'rules');
    const closest = own.find((claim) => claim.host === host) ?? own.toSorted((a, b) => b.host.length - a.host.length)[0];
    return own.find((claim) => claim.host === closest?.host && claim.clientAuth)?.clientAuth;
  }

  /** Describes the claims of a source that others have made first, or have made too. */
  noticesOf(key: string): readonly HostNotice[] {
    const { claims = [], solvers = [] } = this.#sources.get(key) ?? {};
    const notice = (uid: string, kind: HostNotice['kind'], message: string | undefined) =>
      message ? [{ uid, kind, message }] : [];

    const ofClaims = claims.flatMap((claim) => {
      const conflict = claim.use === 'elsewhere' ? undefined : (this.#conflictOf(claim) ?? this.#clientAuthConflictOf(claim));
      const isReserved = this.#owners.of(claim.host).reservedAgainst(claim.namespace) !== undefined;
      return [
        ...notice(claim.uid, 'rejected', isReserved ? conflict : (consentProblem(claim, this.#owners) ?? conflict)),
        ...notice(claim.uid, 'shared', otherUsers(claim, this.#owners)),
      ];
    });
    const ofChallenges = solvers.flatMap((rule) => notice(rule.owner.uid, 'rejected', challengeProblem(rule, this.#owners)));
    return [...ofClaims, ...ofChallenges];
  }

  #conflictOf({ host, namespace, use }: SharedClaim): string | undefined {
    const { reservedAgainst, certificateHolder } = this.#owners.of(host);
    const listener = reservedAgainst(namespace);
    if (listener !== undefined)
      return `host "${host}" belongs to Gateway "${listener.namespace}/${listener.name}": use another host, or admit this namespace in the listener's allowedRoutes`;
    if (use !== 'certificate' || certificateHolder === namespace) return undefined;
    return `the certificate of namespace "${certificateHolder}" takes precedence for host "${host}": remove this one`;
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

  /** @returns the hosts whose owner has changed in the records */
  #adoptHostnames(): readonly string[] {
    const [before, { records }] = [this.#hostnames, this.#deps.hostnames];
    if (records === before) return [];
    this.#hostnames = records;
    this.#owners.setRecords(records);
    return [...before.keys(), ...records.keys()].filter((host) => before.get(host)?.namespace !== records.get(host)?.namespace);
  }

  #sharingHostsWith(names: readonly string[]): readonly string[] {
    const hosts = new Set(names);
    if (hosts.size === 0) return [];
    const suffixes = [...hosts].filter((host) => host.startsWith('*')).map((host) => host.slice(1));
    const isAffected = ({ host }: SharedClaim | Rule) => hosts.has(host) || suffixes.some((suffix) => host.endsWith(suffix));
    return [...this.#sources]
      .filter(([, source]) => source.claims.some(isAffected) || source.solvers.some(isAffected))
      .map(([key]) => key);
  }
}

function isShared({ server }: Rule): boolean {
  return server === undefined || isSharedEntry(server);
}

function rankedOf({ rules, claims }: RoutingDeclarations): readonly RankedClaim[] {
  return [...claims, ...rules.filter(isShared).map(pathClaimOf)];
}

function pathClaimOf({ owner, gatewayNamespace = owner.namespace, host, pathType, path, isPath, canary }: Rule): RankedClaim {
  const identity = JSON.stringify([pathType, path, isPath !== undefined, canary !== undefined]);
  const use = createHash('sha256').update(identity).digest('base64url').slice(0, 16);
  return { uid: owner.uid, namespace: gatewayNamespace, host, use, age: owner.age };
}
