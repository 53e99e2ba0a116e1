import type { EndpointSlice, Node, Persisted, Service } from '@flotilla/api';
import type { Logger } from '@flotilla/base';
import type { ObjectReader } from '@flotilla/client';
import type { DataPlane, RuleFailure } from './dataplane/data-plane.js';
import { zoneLabel } from './plan/endpoints.js';
import { isLoopback } from './plan/ip-address.js';
import { nodePortAddresses } from './plan/node-port-addresses.js';
import { RulePlanner } from './plan/plan-rules.js';
import { type Rule, ruleKey } from './plan/rule.js';
import type { HealthPorts } from './service-health/health-ports.js';
import { planServiceHealth } from './service-health/plan-service-health.js';

export interface ProxierDeps {
  readonly services: Pick<ObjectReader<Service>, 'list'>;
  readonly slices: Pick<ObjectReader<EndpointSlice>, 'list'>;
  readonly nodes: Pick<ObjectReader<Node>, 'get'>;
  readonly dataPlane: DataPlane;
  readonly healthPorts: Pick<HealthPorts, 'sync'>;
  readonly nodeName: string;
  /** `--nodeport-addresses` */
  readonly nodePortRanges: readonly string[];
  /** False: node ports are not served on loopback addresses. */
  readonly loopbackNodePorts?: boolean;
  /** Addresses of this host's interfaces. */
  readonly hostAddresses: () => readonly string[];
  /** Emits a Warning event. */
  readonly warn: (service: Persisted<Service>, reason: string, message: string) => void;
  readonly log: Logger;
}

/** One pass: what is wanted now, made true now. */
export class Proxier {
  readonly #deps: ProxierDeps;
  readonly #planner = new RulePlanner();
  #reported: ReadonlyMap<string, string> = new Map();
  /** Rules of the last pass, and how many of them could not be applied. */
  readonly stats = { rules: 0, failed: 0 };

  constructor(deps: ProxierDeps) {
    this.#deps = deps;
  }

  /** @returns false when some rule could not be made true, so that it should be tried again */
  async sync(): Promise<boolean> {
    const { nodes, nodeName, nodePortRanges, hostAddresses, dataPlane, healthPorts } = this.#deps;
    const node = nodes.get(nodeName);
    const services = this.#deps.services.list();
    const slices = this.#deps.slices.list();
    const addresses = nodePortAddresses(node, nodePortRanges, hostAddresses()).filter(
      (address) => this.#deps.loopbackNodePorts !== false || !isLoopback(address),
    );
    const rules = this.#planner.plan({
      services,
      slices,
      nodeName,
      zone: node?.metadata.labels?.[zoneLabel],
      nodePortAddresses: addresses,
    });
    const failures = await dataPlane.apply(rules);
    this.stats.rules = rules.length;
    this.stats.failed = failures.length;
    this.#report(failures, rules);
    const answering = await healthPorts.sync(planServiceHealth(services, slices, nodeName), addresses);
    return answering && failures.length === 0;
  }

  /** Says each problem once, not at every retry. */
  #report(failures: readonly RuleFailure[], rules: readonly Rule[]): void {
    const now = new Map(failures.map(({ rule, error }) => [ruleKey(rule), error.message]));
    for (const { rule, error } of failures) {
      if (this.#reported.get(ruleKey(rule)) === error.message) continue;
      this.#deps.log.warn(
        { service: rule.service, kind: rule.kind, rule: ruleKey(rule), detail: error.message },
        'failed to proxy a Service port',
      );
      if (rule.kind !== 'loadBalancerIP' && rule.kind !== 'nodePort') continue;
      const [key] = rule.service.split(':');
      const service = this.#deps.services.list().find(({ metadata }) => `${metadata.namespace}/${metadata.name}` === key);
      const open = rules.find((other) => other.service === rule.service && other.kind === 'nodePort' && !now.has(ruleKey(other)));
      const message = `${this.#deps.nodeName}: ${error.message}${open === undefined ? '' : `; use ${open.address}:${open.port} instead`}`;
      if (service !== undefined)
        this.#deps.warn(service, rule.kind === 'nodePort' ? 'NodePortUnavailable' : 'SyncLoadBalancerFailed', message);
    }
    this.#reported = now;
  }
}
