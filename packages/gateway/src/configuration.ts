import type { Ingress, IngressClass, Persisted } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { AccessWatches } from './access/access-watches.js';
import type { GatewayKinds } from './gateway-api/gateway-kinds.js';
import { controllerName, noPlan, type Plan, planGateways } from './gateway-api/plan.js';
import { hasPatterns } from './gateway-api/route-matches.js';
import { mayUseRegex } from './ingress/annotations.js';
import { type CompiledIngress, compileIngress } from './ingress/ingress-rules.js';
import type { CompilePattern } from './routing/patterns.js';
import type { Rule } from './routing/rule.js';
import { RoutingTable } from './routing/table.js';
import { type Certificates, ingressCertificates } from './tls/certificates.js';

type Lister<T> = { list(): readonly T[] };

export interface ConfigurationDeps {
  readonly ingresses: Lister<Persisted<Ingress>>;
  readonly classes: Lister<Persisted<IngressClass>>;
  readonly gatewayKinds: Pick<GatewayKinds, 'hasSynced' | 'objects' | 'labelsOf'>;
  readonly certificates: Certificates;
  readonly accessWatches: Pick<AccessWatches, 'update'>;
  readonly log: Logger;
}

/** The routing tables and certificates compiled from all Ingresses, Gateways and HTTPRoutes. */
export class Configuration {
  /** The Ingresses whose class belongs to this controller. */
  ingresses: readonly CompiledIngress[] = [];
  /** The Ingresses whose class does not exist. */
  unclaimed: readonly Persisted<Ingress>[] = [];
  readonly #compiled = new WeakMap<Ingress, CompiledIngress>();
  plan: Plan = noPlan;
  readonly #deps: ConfigurationDeps;
  #tables: Readonly<Record<'http' | 'https', RoutingTable>> = { http: new RoutingTable([]), https: new RoutingTable([]) };

  constructor(deps: ConfigurationDeps) {
    this.#deps = deps;
  }

  readonly table = (server: 'http' | 'https'): RoutingTable => this.#tables[server];

  /** Recomputes the configuration. Never rejects. */
  async update(): Promise<void> {
    await this.#compileIngresses();
    try {
      // Keep the previous plan until all Gateway API informers have synced.
      if (this.#deps.gatewayKinds.hasSynced) this.plan = await this.#look();
    } catch (error) {
      this.#deps.log.error({ err: error }, 'failed to process the Gateway API objects; serving the previous configuration');
    }
    const { rules, certificates } = this.plan;
    const all = [...this.ingresses.flatMap((compiled) => compiled.rules), ...rules];
    const tableFor = (server: Rule['server']) => new RoutingTable(all.filter((rule) => (rule.server ?? server) === server));
    const http = tableFor('http');
    this.#tables = { http, https: rules.length === 0 ? http : tableFor('https') };
    this.#deps.certificates.update([...this.ingresses.flatMap(({ ingress }) => ingressCertificates(ingress)), ...certificates]);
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

  async #look(): Promise<Plan> {
    const { gatewayKinds, certificates } = this.#deps;
    const objects = gatewayKinds.objects();
    const compile: CompilePattern = objects.routes.some(hasPatterns)
      ? (await import('./routing/patterns.js')).compilePattern
      : () => () => false; // unused: no route has a regular expression
    return planGateways(objects, {
      ...{ compile, labelsOf: gatewayKinds.labelsOf },
      secretProblemOf: (key) => certificates.problemOf(key),
    });
  }
}

export function classOf({ metadata, spec }: Ingress): string {
  return spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'] ?? '';
}
