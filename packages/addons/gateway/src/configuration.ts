import {
  addressOfHost,
  equalJson,
  gatewaySharing,
  hostOfAddress,
  type Ingress,
  type IngressClass,
  ingressClassOf,
  type Persisted,
  type Secret,
} from '@flotilla/api';
import { type Logger, SetMap } from '@flotilla/base';
import { changesIn, joinKey, keyOf, type Update } from '@flotilla/client';
import { ingressHostClaims } from '@flotilla/controller-kit';
import type { AccessWatches } from './access/access-watches.ts';
import type { ClientAuth } from './access/client-certificates.ts';
import type { CaBundles } from './gateway-api/ca-bundles.ts';
import type { GatewayKinds } from './gateway-api/gateway-kinds.ts';
import type { PlacementDeps } from './gateway-api/placement.ts';
import { controllerName, noPlan, type Plan } from './gateway-api/plan.ts';
import { planGateways } from './gateway-api/plan-gateways.ts';
import { hasPatterns } from './gateway-api/route-matches.ts';
import { mayUseRegex } from './ingress/annotations.ts';
import { type CompiledIngress, compileIngress, type Patterns } from './ingress/ingress-rules.ts';
import type { HostNotice, Ownership, RoutingDeclarations } from './ownership/ownership.ts';
import { type Passthrough, planPassthrough } from './ownership/passthrough.ts';
import { planClaims } from './ownership/plan-claims.ts';
import type { CompilePattern } from './routing/patterns.ts';
import type { MatchableRequest } from './routing/request-match.ts';
import { isSharedEntry, type Rule, sharedEntries } from './routing/rule.ts';
import { RoutingTable } from './routing/table.ts';
import {
  type CertificateClaim,
  Certificates,
  ingressCertificates,
  missingTlsSecret,
  type ServerCertificate,
} from './tls/certificates.ts';

const noRules = new RoutingTable();
/** Never called: it stands in while no Ingress has a regular expression. */
const noPatterns: Patterns = { compilePathPattern: () => () => undefined, compileSearch: () => () => false };
/** The key of all Gateways and routes in `Ownership`, where Ingresses have their own keys. */
const planKey = '';
const mayBeAddress = /^(?:\d+\.\d|\[|ip-)/;

export interface ConfigurationDeps {
  readonly ingresses: { take(): Update<Persisted<Ingress>> };
  readonly classes: { list(): readonly IngressClass[] };
  readonly gatewayKinds: Pick<GatewayKinds, 'hasSynced' | 'objects' | 'labelsOf'> & {
    readonly caBundles: Pick<CaBundles, 'read' | 'releaseUnused'>;
  };
  /** The TLS certificates served on the address that all Ingresses share. */
  readonly certificates: Certificates;
  secretOf(key: string): Persisted<Secret> | undefined;
  readonly ownership: Ownership;
  readonly placement: PlacementDeps;
  readonly accessWatches: Pick<AccessWatches, 'update'>;
  /** Called with the key of each Ingress that changed, or whose conflicts may have. */
  onIngressChanged(key: string): void;
  readonly log: Logger;
}

export interface KnownIngress {
  readonly ingress: Persisted<Ingress>;
  readonly hasClass: boolean;
  /** Undefined unless its class belongs to this controller. */
  readonly compiled: CompiledIngress | undefined;
  readonly claims: readonly CertificateClaim[];
}

/**
 * The routing tables and certificates compiled from all Ingresses, Gateways and routes. A changed Ingress replaces only its own rules;
 * Gateways and routes are planned together.
 */
export class Configuration {
  plan: Plan = noPlan;
  readonly #deps: ConfigurationDeps;
  readonly #ingresses = new Map<string, KnownIngress>();
  /** The controller of each IngressClass. */
  #controllers: Readonly<Record<string, string>> = {};
  #isPlanStale = true;
  #hasIngresses = false;
  #updating = Promise.resolve();
  /** The routing table of each listening port, keyed by `EntryPoint.id`, as `#certificates` is. */
  readonly #tables = new Map<string, RoutingTable>();
  readonly #certificates: Map<string, Certificates>;

  constructor(deps: ConfigurationDeps) {
    this.#deps = deps;
    this.#certificates = new Map([[sharedEntries.https.id, deps.certificates]]);
  }

  readonly table = (entryId: string): RoutingTable => this.#tables.get(entryId) ?? noRules;

  /** The host by which a request is routed. For an IP address that a namespace owns, it is the name that stands for the address. */
  routedHost(entryId: string, host: string): string {
    if (!mayBeAddress.test(host)) return host;
    // The name itself leads nowhere, because no rule has a host with a trailing dot.
    if (addressOfHost(host) !== undefined) return `${host}.`;
    const name = hostOfAddress(host);
    return name !== undefined && this.#ownershipOf(entryId)?.isOwned(name) === true ? name : host;
  }

  match(entryId: string, asked: MatchableRequest): Rule | undefined {
    return this.table(entryId).find(asked, this.#ownershipOf(entryId));
  }

  /** Like `match`, among the Ingresses of one namespace that may use the host. */
  matchIn(namespace: string, entryId: string, asked: MatchableRequest): Rule | undefined {
    return this.table(entryId).find(asked, { permits: ({ owner }) => owner.kind === 'Ingress' && owner.namespace === namespace });
  }

  /** @param host in lower case */
  certificateFor(entryId: string, host: string): ServerCertificate | undefined {
    return this.#certificates.get(entryId)?.find(host, this.#ownershipOf(entryId)?.certificateSources(host));
  }

  /** The client certificates that every request for a host needs. */
  hostClientAuth(entryId: string, host: string): ClientAuth | undefined {
    return this.#ownershipOf(entryId)?.clientAuthOf(host);
  }

  /** @param host the server name of a connection to the shared HTTPS port, in lower case */
  passthroughOf(host: string): Passthrough {
    return planPassthrough(host, this.table(sharedEntries.https.id).rulesOf(host), this.#deps.ownership);
  }

  /** Describes the hosts, paths and certificates of an Ingress that others had first, or use too. */
  noticesOf(ingress: Persisted<Ingress>): readonly HostNotice[] {
    const { uid } = ingress.metadata;
    const ofPaths = Object.keys(sharedEntries).flatMap((id) => this.table(id).conflictsOf(uid, this.#ownershipOf(id)));
    const hosts = new Set((ingress.spec.rules ?? []).map(({ host = '' }) => host.toLowerCase()));
    const ofPassthrough = [...hosts].flatMap((host) => this.passthroughOf(host).problems.get(uid) ?? []);
    return [
      ...this.#deps.ownership.noticesOf(keyOf(ingress)),
      ...[...ofPaths, ...ofPassthrough].map((message) => ({ uid, kind: 'rejected', message }) as const),
    ];
  }

  /** Likewise for all Gateways, ListenerSets and routes. */
  planNotices(): readonly HostNotice[] {
    return this.#deps.ownership.noticesOf(planKey);
  }

  /** Whether the Ingresses, Gateways and routes have all been applied. */
  get isComplete(): boolean {
    return this.#hasIngresses && this.plan !== noPlan && !this.#isPlanStale;
  }

  ingress(key: string): KnownIngress | undefined {
    return this.#ingresses.get(key);
  }

  /** Makes the next `update` plan the Gateways and routes again. */
  invalidatePlan(): void {
    this.#isPlanStale = true;
  }

  /** Applies the changes since the previous call. Never rejects. */
  update(): Promise<void> {
    this.#updating = this.#updating.then(async () => {
      await this.#updateIngresses();
      // Keep the previous Gateway API configuration until all its informers have synced.
      if (this.#isPlanStale && this.#deps.gatewayKinds.hasSynced) await this.#updatePlan();
    });
    return this.#updating;
  }

  /** A Gateway with its own address shares nothing. */
  #ownershipOf(entryId: string): Ownership | undefined {
    return isSharedEntry(entryId) ? this.#deps.ownership : undefined;
  }

  async #updateIngresses(): Promise<void> {
    const { ingresses, classes, certificates, accessWatches, onIngressChanged } = this.#deps;
    const changes = new Map(changesIn(ingresses.take(), this.#ingresses.keys()));
    const controllers = Object.fromEntries(classes.list().map(({ metadata, spec }) => [metadata.name, spec.controller ?? '']));
    if (!equalJson(controllers, this.#controllers))
      for (const [key, { ingress }] of this.#ingresses) if (!changes.has(key)) changes.set(key, ingress);
    this.#controllers = controllers;
    const isOurs = (ingress: Ingress) => controllers[ingressClassOf(ingress)] === controllerName;
    const needsPatterns = [...changes.values()].some((ingress) => ingress && isOurs(ingress) && mayUseRegex(ingress));
    const compile = needsPatterns ? await import('./routing/patterns.ts') : noPatterns;
    const before = [...changes.keys()].flatMap((key) => this.#ingresses.get(key) ?? []);
    for (const [key, ingress] of changes) {
      if (ingress === undefined) this.#ingresses.delete(key);
      else {
        const compiled = isOurs(ingress) ? compileIngress(ingress, compile) : undefined;
        const claims = compiled === undefined ? [] : ingressCertificates(ingress);
        this.#ingresses.set(key, { ingress, hasClass: Object.hasOwn(controllers, ingressClassOf(ingress)), compiled, claims });
      }
      onIngressChanged(key);
    }
    const after = [...changes.keys()].flatMap((key) => this.#ingresses.get(key) ?? []);
    const both = <T>(partsOf: (ingress: KnownIngress) => readonly T[]) =>
      [before.flatMap(partsOf), after.flatMap(partsOf)] as const;
    accessWatches.update(...both(({ compiled }) => (compiled === undefined ? [] : [compiled.annotations.access])));
    certificates.update(...both(({ claims }) => claims));
    this.#declare(new Map([...changes.keys()].map((key) => [key, declaredBy(this.#ingresses.get(key))])), !this.#hasIngresses);
    this.#hasIngresses = true;
  }

  async #updatePlan(): Promise<void> {
    const before = this.plan;
    this.#isPlanStale = false;
    try {
      this.plan = await this.#computePlan();
    } catch (error) {
      this.#isPlanStale = true;
      return this.#deps.log.error(
        { err: error },
        'failed to process the Gateway API objects; serving the previous configuration',
      );
    }
    const { gatewayKinds } = this.#deps;
    gatewayKinds.caBundles.releaseUnused();
    const { gateways, listenerSets, routes } = gatewayKinds.objects();
    const uids = [...gateways, ...listenerSets, ...routes.map(({ route }) => route)].map(({ metadata }) => metadata.uid);
    const claims = planClaims(this.plan, gatewayKinds.labelsOf);
    this.#declare(new Map([[planKey, { uids, rules: this.plan.rules, claims }]]), before === noPlan);
    for (const id of new Set([...before.certificates, ...this.plan.certificates].map(({ entryId }) => entryId))) {
      const own = ({ certificates }: Plan) => certificates.filter(({ entryId }) => entryId === id);
      const certificates = this.#certificates.get(id) ?? new Certificates(this.#deps.secretOf);
      certificates.update(own(before), own(this.plan));
      if (certificates.isEmpty && id !== sharedEntries.https.id) this.#certificates.delete(id);
      else this.#certificates.set(id, certificates);
    }
  }

  #declare(changes: ReadonlyMap<string, RoutingDeclarations | undefined>, isFirst: boolean): void {
    const { removed, added, affected } = this.#deps.ownership.update(changes, isFirst);
    for (const key of affected) if (key !== planKey) this.#deps.onIngressChanged(key);
    const [before, after] = [byEntry(removed), byEntry(added)];
    for (const id of new Set([...before.keys(), ...after.keys()])) {
      const table = this.#tables.get(id) ?? new RoutingTable();
      for (const { kind, namespace, name } of table.update([...before.get(id)], [...after.get(id)]))
        if (kind === 'Ingress') this.#deps.onIngressChanged(joinKey(namespace, name));
      if (table.isEmpty) this.#tables.delete(id);
      else this.#tables.set(id, table);
    }
  }

  async #computePlan(): Promise<Plan> {
    const { gatewayKinds, certificates } = this.#deps;
    const objects = gatewayKinds.objects();
    const compile: CompilePattern = objects.routes.some(({ route }) => hasPatterns(route))
      ? (await import('./routing/patterns.ts')).compilePattern
      : () => () => false; // This stub is never called, because no route has a regular expression.
    return planGateways(objects, {
      ...this.#deps.placement,
      compile,
      labelsOf: gatewayKinds.labelsOf,
      secretOf: this.#deps.secretOf,
      caBundleOf: gatewayKinds.caBundles.read,
      secretProblemOf: (key) => (this.#deps.secretOf(key) === undefined ? missingTlsSecret(key) : certificates.problemOf(key)),
    });
  }
}

function declaredBy(known: KnownIngress | undefined): RoutingDeclarations | undefined {
  if (known === undefined) return undefined;
  const { ingress, compiled } = known;
  const clientAuth = compiled?.annotations.access.clientAuth;
  const solverNamespaces = ingress.metadata.annotations?.[gatewaySharing.allowChallenges];
  const claims =
    compiled === undefined
      ? []
      : ingressHostClaims(ingress).map((claim) => (claim.use === 'rules' ? { ...claim, clientAuth, solverNamespaces } : claim));
  return { uids: [ingress.metadata.uid], rules: compiled?.rules ?? [], claims };
}

function byEntry(rules: readonly Rule[]): SetMap<string, Rule> {
  const shared = [sharedEntries.http.id, sharedEntries.https.id];
  const entries = new SetMap<string, Rule>();
  for (const rule of rules) for (const id of rule.server === undefined ? shared : [rule.server]) entries.add(id, rule);
  return entries;
}
