import type { EndpointSlice, Service } from '@flotilla/api';
import type { Warning } from '../warnings.js';
import { groupSlices, sliceService } from './endpoints.js';
import { type NodeContext, planService, serviceName } from './plan-service.js';
import { type Rule, type RuleKind, ruleKey } from './rule.js';

export interface RuleInputs extends NodeContext {
  readonly services: readonly Service[];
  readonly slices: readonly EndpointSlice[];
}

interface ServicePlan {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
  readonly rules: ReadonlyMap<string, Rule>;
  readonly warnings: readonly Warning[];
}

interface Plan extends Pick<RuleInputs, 'services' | 'slices'> {
  readonly surroundings: string;
  /** The planned rules of each Service, by `<namespace>/<service>`. */
  readonly plans: Map<string, ServicePlan>;
  readonly rules: readonly Rule[];
  readonly conflicts: readonly Warning[];
}

interface Claim {
  readonly service: Service;
  readonly rule: Rule;
}

/**
 * Decides conflicts over an address and port; the lowest value wins. Addresses that the API server allocates
 * beat those that a user or a load balancer controller writes.
 */
const precedence: Readonly<Record<RuleKind, number>> = { clusterIP: 0, nodePort: 1, loadBalancerIP: 2, externalIP: 3 };

/**
 * Plans the Service rules of this node. Unchanged rules keep their object identity, so that a
 * change to one endpoint among 50,000 is cheap both here and in the data plane.
 */
export class RulePlanner {
  #last: Plan | undefined;

  /** Warnings about the Service and EndpointSlice fields that the last call to `plan` skipped. */
  get warnings(): readonly Warning[] {
    const warnings = [...(this.#last?.conflicts ?? [])];
    for (const plan of this.#last?.plans.values() ?? []) for (const warning of plan.warnings) warnings.push(warning);
    return warnings;
  }

  /** Returns rules in Service order. Address conflicts are decided by `precedence`, then by age. */
  plan(inputs: RuleInputs): readonly Rule[] {
    const { services, slices, ...place } = inputs;
    const surroundings = JSON.stringify(place);
    const last = this.#last?.surroundings === surroundings ? this.#last : undefined;
    const rules = last === undefined ? undefined : withOtherEndpoints(last, inputs);
    this.#last =
      last === undefined || rules === undefined
        ? { services, slices, surroundings, ...planAll(inputs, last?.plans) }
        : { ...last, slices, rules };
    return this.#last.rules;
  }
}

function planAll(
  { services, slices, ...surroundings }: RuleInputs,
  before: ReadonlyMap<string, ServicePlan> = new Map(),
): Pick<Plan, 'plans' | 'rules' | 'conflicts'> {
  const groups = groupSlices(slices);
  const plans = new Map<string, ServicePlan>();
  const owners = new Map<string, Claim>();
  const losers = new Map<Service, string>();
  for (const service of services) {
    const name = serviceName(service);
    const group = groups.get(name) ?? [];
    const plan = reuse(before.get(name), service, group) ?? planOne(service, group, surroundings);
    plans.set(name, plan);
    for (const [key, rule] of plan.rules) {
      const owner = owners.get(key);
      const claim = { service, rule };
      const wins = owner === undefined || precedes(claim, owner);
      if (wins) owners.set(key, claim);
      if (owner !== undefined) losers.set(wins ? owner.service : service, key);
    }
  }
  const conflicts = Array.from(losers, ([object, key]) => ({
    object,
    reason: 'AddressConflict',
    message: `${key} is not proxied to this Service, because another Service has it; choose another address or port`,
  }));
  return { plans, conflicts, rules: Array.from(owners.values(), ({ rule }) => rule) };
}

/**
 * Fast path for the common case in which only the contents of some EndpointSlices changed. The
 * frontends are then unchanged, so only the affected Services are replanned.
 * @returns undefined if a full plan is needed
 */
function withOtherEndpoints(last: Plan, { services, slices, ...surroundings }: RuleInputs): readonly Rule[] | undefined {
  const isSame = services.length === last.services.length && services.every((service, i) => service === last.services[i]);
  if (!isSame || slices.length !== last.slices.length) return undefined;
  const replaced = new Map<Rule, Rule>();
  const current = new Map<EndpointSlice, EndpointSlice>();
  for (const [i, slice] of slices.entries()) {
    const before = last.slices[i];
    if (before === undefined || before === slice) continue;
    if (sliceService(before) !== sliceService(slice)) return undefined;
    current.set(before, slice);
  }
  for (const name of new Set(Array.from(current.keys(), sliceService))) {
    const plan = name === undefined ? undefined : last.plans.get(name);
    if (name === undefined || plan === undefined) continue;
    const next = planOne(
      plan.service,
      plan.slices.map((slice) => current.get(slice) ?? slice),
      surroundings,
    );
    // A different rule count means that the Service crossed `serviceEntriesMax`, which requires a full plan.
    if (next.rules.size !== plan.rules.size) return undefined;
    last.plans.set(name, next);
    for (const [key, rule] of plan.rules) replaced.set(rule, next.rules.get(key) ?? rule);
  }
  return replaced.size === 0 ? last.rules : last.rules.map((rule) => replaced.get(rule) ?? rule);
}

function planOne(service: Service, slices: readonly EndpointSlice[], surroundings: NodeContext): ServicePlan {
  const planned = planService(service, slices, surroundings);
  const rules = new Map<string, Rule>();
  for (const rule of planned.rules) {
    const key = ruleKey(rule);
    const other = rules.get(key);
    if (other === undefined || precedence[rule.kind] < precedence[other.kind]) rules.set(key, rule);
  }
  return { service, slices, rules, warnings: planned.warnings };
}

/**
 * Returns the previous plan if the Service and its EndpointSlices are unchanged. Object identity suffices,
 * because informers return the same object until it changes.
 */
function reuse(plan: ServicePlan | undefined, service: Service, slices: readonly EndpointSlice[]): ServicePlan | undefined {
  if (plan?.service !== service || plan.slices.length !== slices.length) return undefined;
  return plan.slices.every((slice, i) => slice === slices[i]) ? plan : undefined;
}

function precedes(a: Claim, b: Claim): boolean {
  if (a.rule.kind !== b.rule.kind) return precedence[a.rule.kind] < precedence[b.rule.kind];
  const age = (service: Service) => `${service.metadata.creationTimestamp ?? ''} ${serviceName(service)}`;
  return age(a.service) < age(b.service);
}
