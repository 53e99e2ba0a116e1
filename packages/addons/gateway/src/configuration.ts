import type { SecureContext } from 'node:tls';
import type { Ingress, IngressClass, Persisted, Secret } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { AccessWatches } from './access/access-watches.js';
import type { GatewayKinds } from './gateway-api/gateway-kinds.js';
import type { PlacementDeps } from './gateway-api/placement.js';
import { controllerName, noPlan, type Plan, planGateways } from './gateway-api/plan.js';
import { hasPatterns } from './gateway-api/route-matches.js';
import { mayUseRegex } from './ingress/annotations.js';
import { type CompiledIngress, compileIngress } from './ingress/ingress-rules.js';
import type { CompilePattern } from './routing/patterns.js';
import { type Rule, sharedEntries } from './routing/rule.js';
import { RoutingTable } from './routing/table.js';
import { Certificates, ingressCertificates } from './tls/certificates.js';

const noRules = new RoutingTable([]);

type Lister<T> = { list(): readonly T[] };

export interface ConfigurationDeps {
  readonly ingresses: Lister<Persisted<Ingress>>;
  readonly classes: Lister<Persisted<IngressClass>>;
  readonly gatewayKinds: Pick<GatewayKinds, 'hasSynced' | 'objects' | 'labelsOf'>;
  /** The TLS certificates served on the address that all Ingresses share. */
  readonly certificates: Certificates;
  secretOf(key: string): Persisted<Secret> | undefined;
  readonly placement: PlacementDeps;
  readonly accessWatches: Pick<AccessWatches, 'update'>;
  readonly log: Logger;
}

/** The routing tables and certificates compiled from all Ingresses, Gateways and routes. */
export class Configuration {
  /** The Ingresses whose class belongs to this controller. */
  ingresses: readonly CompiledIngress[] = [];
  /** The Ingresses whose class does not exist. */
  unclaimed: readonly Persisted<Ingress>[] = [];
  readonly #compiled = new WeakMap<Ingress, CompiledIngress>();
  plan: Plan = noPlan;
  readonly #deps: ConfigurationDeps;
  /** The routing table of each listening port, keyed by `Entry.id`, as `#certificates` is. */
  #tables: ReadonlyMap<string, RoutingTable> = new Map();
  #certificates: ReadonlyMap<string, Certificates> = new Map();

  constructor(deps: ConfigurationDeps) {
    this.#deps = deps;
  }

  readonly table = (entryId: string): RoutingTable => this.#tables.get(entryId) ?? noRules;

  certificateFor(entryId: string, host: string): SecureContext | undefined {
    return this.#certificates.get(entryId)?.find(host);
  }

  /** Recomputes the configuration. Never rejects. */
  async update(): Promise<void> {
    await this.#compileIngresses();
    try {
      // Keep the previous Gateway API configuration until all its informers have synced.
      if (this.#deps.gatewayKinds.hasSynced) this.plan = await this.#computePlan();
    } catch (error) {
      this.#deps.log.error({ err: error }, 'failed to process the Gateway API objects; serving the previous configuration');
    }
    this.#updateTables();
    this.#updateCertificates();
  }

  #updateTables(): void {
    const ofIngresses = this.ingresses.flatMap((compiled) => compiled.rules);
    const { http, https } = sharedEntries;
    const rules = new Map<string, Rule[]>([http, https].map(({ id }) => [id, []]));
    for (const rule of [...ofIngresses, ...this.plan.rules])
      for (const id of rule.server === undefined ? [http.id, https.id] : [rule.server]) {
        if (!rules.has(id)) rules.set(id, []);
        rules.get(id)?.push(rule);
      }
    // Without Gateway API rules, HTTPS has the same rules as HTTP, so it reuses that routing table.
    if (this.plan.rules.length === 0) rules.delete(https.id);
    const tables = new Map([...rules].map(([id, list]) => [id, new RoutingTable(list)]));
    this.#tables = tables.set(https.id, tables.get(https.id) ?? tables.get(http.id) ?? noRules);
  }

  #updateCertificates(): void {
    const { certificates: shared, secretOf } = this.#deps;
    const claims = this.plan.certificates;
    const next = new Map<string, Certificates>([[sharedEntries.https.id, shared]]);
    for (const { entryId } of claims)
      if (!next.has(entryId)) next.set(entryId, this.#certificates.get(entryId) ?? new Certificates(secretOf));
    for (const [id, certificates] of next) {
      const ofIngresses = certificates === shared ? this.ingresses.flatMap(({ ingress }) => ingressCertificates(ingress)) : [];
      certificates.update([...ofIngresses, ...claims.filter(({ entryId }) => entryId === id)]);
    }
    this.#certificates = next;
  }

  async #compileIngresses(): Promise<void> {
    const { ingresses, classes, accessWatches } = this.#deps;
    const controllers = new Map(classes.list().map(({ metadata, spec }) => [metadata.name, spec.controller]));
    const ours = ingresses.list().filter((ingress) => controllers.get(classOf(ingress)) === controllerName);
    this.unclaimed = ingresses.list().filter((ingress) => !controllers.has(classOf(ingress)));
    const compile = ours.some(mayUseRegex) ? (await import('./routing/patterns.js')).compilePathPattern : () => () => undefined;
    this.ingresses = ours.map((ingress) => this.#compiled.get(ingress) ?? compileIngress(ingress, compile));
    for (const compiled of this.ingresses) this.#compiled.set(compiled.ingress, compiled);
    accessWatches.update(this.ingresses.map(({ annotations }) => annotations.access));
  }

  async #computePlan(): Promise<Plan> {
    const { gatewayKinds, certificates } = this.#deps;
    const objects = gatewayKinds.objects();
    const compile: CompilePattern = objects.routes.some(({ route }) => hasPatterns(route))
      ? (await import('./routing/patterns.js')).compilePattern
      : () => () => false; // This stub is never called, because no route has a regular expression.
    return planGateways(objects, {
      ...this.#deps.placement,
      compile,
      labelsOf: gatewayKinds.labelsOf,
      secretProblemOf: (key) => certificates.problemOf(key),
    });
  }
}

export function classOf({ metadata, spec }: Ingress): string {
  return spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'] ?? '';
}
