import { isIP } from 'node:net';
import { equalJson, hasReason, type KubernetesObject, type Persisted } from '@flotilla/api';
import { type Clock, errorMessage, type Logger } from '@flotilla/base';
import type { ApiClient } from '@flotilla/client';
import { type EventRecorder, timestamp } from '@flotilla/controller-kit';
import type { Backends } from '../routing/backends.js';
import { withVerdicts } from './conditions.js';
import { supportedFeatures } from './features.js';
import { gatewayConditions } from './gateway-conditions.js';
import type { GatewayKinds } from './gateway-kinds.js';
import type { OptionalKind } from './optional-kind.js';
import type { OwnAddresses, Reachability } from './own-addresses.js';
import { serviceNameOf } from './own-service.js';
import { placementVerdict } from './placement.js';
import { controllerName, type Plan, type PlannedGateway, type PlannedRoute } from './plan.js';
import { classVerdict } from './rejections.js';
import { routeConditions } from './route-conditions.js';
import type { Gateway, GatewayClass, GatewayStatus, HTTPRoute, RouteParentStatus } from './types.js';

export interface StatusReporterDeps {
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly log: Logger;
  readonly recorder: Pick<EventRecorder, 'warning'>;
  readonly backends: Pick<Backends, 'find'>;
  readonly kinds: Pick<GatewayKinds, 'classes' | 'gateways' | 'routes'>;
  /** The addresses to publish in the status of Gateways that share the Ingress address. */
  addresses(): readonly string[];
  readonly ownAddresses: Pick<OwnAddresses, 'reachabilityOf'>;
}

/** Updates the status of GatewayClasses, Gateways and routes when it differs. */
export class StatusReporter {
  readonly #deps: StatusReporterDeps;
  readonly #warned = new WeakSet<Persisted>();

  constructor(deps: StatusReporterDeps) {
    this.#deps = deps;
  }

  /** Updates the status of the GatewayClasses, Gateways and routes, and emits Events for malformed objects. Never rejects. */
  async report({ classes, gateways, routes, malformed }: Plan, signal: AbortSignal): Promise<void> {
    const { clock, kinds } = this.#deps;
    const now = timestamp(clock.wallMs());
    for (const [object, cause] of malformed) this.#warn(object, `the object is malformed and is not served: ${cause}`);
    for (const one of classes) await this.#write(kinds.classes, one, (latest) => classStatus(latest, now), signal);
    for (const one of gateways)
      await this.#write(kinds.gateways, one.gateway, (latest) => this.#gatewayStatus(one, latest, now), signal);
    for (const one of routes)
      await this.#write(kinds.routes[one.kind], one.route, (latest) => this.#routeStatus(one, latest, now), signal);
  }

  /** Emits a Warning event once per object version. */
  #warn(object: Persisted, message: string): void {
    if (!this.#warned.has(object)) this.#deps.recorder.warning(object, 'Malformed', message);
    this.#warned.add(object);
  }

  #gatewayStatus(planned: PlannedGateway, latest: Gateway, now: string): GatewayStatus {
    const { gateway, placement, listeners, attachedRoutes } = planned;
    const { status, metadata } = latest;
    const { addresses, problem }: Reachability =
      placement === 'OwnService' ? this.#deps.ownAddresses.reachabilityOf(planned) : { addresses: this.#deps.addresses() };
    const own = [
      ...gatewayConditions(gateway, listeners, addresses, problem),
      placementVerdict(placement, serviceNameOf(gateway)),
    ];
    const when = { generation: metadata.generation, now };
    return {
      ...status,
      addresses: addresses.map((value) => ({ type: isIP(value) === 0 ? 'Hostname' : 'IPAddress', value })),
      conditions: withVerdicts(status?.conditions, own, when),
      listeners: listeners.map(({ listener: { name }, kinds, verdicts }) => {
        const before = status?.listeners?.find((one) => one.name === name);
        const conditions = withVerdicts(before?.conditions, verdicts, when);
        return { name, supportedKinds: kinds, attachedRoutes: attachedRoutes.get(name) ?? 0, conditions };
      }),
    };
  }

  /** Computes a route's status, preserving the `status.parents` entries of other controllers. */
  #routeStatus(planned: PlannedRoute, { status, metadata }: HTTPRoute, now: string): HTTPRoute['status'] {
    const before = status?.parents ?? [];
    const ours = before.filter((one) => one.controllerName === controllerName);
    const next = planned.parents.map(({ parentRef, attached }): RouteParentStatus => {
      const old = ours.find((one) => equalJson(one.parentRef, parentRef));
      const verdicts = routeConditions(planned, attached, this.#deps.backends);
      const when = { generation: metadata.generation, now, outdated: ['PartiallyInvalid'] };
      return { parentRef, controllerName, conditions: withVerdicts(old?.conditions, verdicts, when) };
    });
    if (equalJson(ours, next)) return status;
    return { ...status, parents: [...before.filter((one) => one.controllerName !== controllerName), ...next] };
  }

  /**
   * Writes an object's status, unless its generation has changed since the routing configuration was
   * computed. The next computation covers such an object.
   */
  async #write<T extends KubernetesObject & { readonly status?: object }>(
    { type, latest: latestOf }: Pick<OptionalKind<T>, 'type' | 'latest'>,
    planned: Persisted<T>,
    statusOf: (latest: Persisted<T>) => T['status'],
    signal: AbortSignal,
  ): Promise<void> {
    const latest = latestOf(planned);
    if (signal.aborted || type === undefined || latest === undefined) return;
    if (latest.metadata.generation !== planned.metadata.generation) return;
    let status: T['status'];
    try {
      status = statusOf(latest);
    } catch (error) {
      return this.#warn(latest, `the object is malformed, so its status cannot be updated: ${errorMessage(error)}`);
    }
    if (equalJson(latest.status, status)) return;
    try {
      await this.#deps.client.resource(type).updateStatus({ ...latest, status }, { signal });
    } catch (error) {
      // Ignore the error if the object was updated or deleted, because that watch event triggers another status update.
      if (signal.aborted || hasReason(error, 'Conflict', 'NotFound')) return;
      this.#deps.log.warn({ err: error, kind: latest.kind, name: latest.metadata.name }, 'failed to update status');
    }
  }
}

function classStatus(latest: GatewayClass, now: string): GatewayClass['status'] {
  const { status, metadata } = latest;
  const when = { generation: metadata.generation, now };
  return { ...status, conditions: withVerdicts(status?.conditions, [classVerdict(latest)], when), supportedFeatures };
}
