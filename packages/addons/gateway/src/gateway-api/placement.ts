import type { Persisted } from '@flotilla/api';
import { compareText } from '@flotilla/base';
import { keyOf } from '@flotilla/client';
import type { Verdict } from './conditions.js';
import { intersection } from './hostnames.js';
import type { Gateway, GatewayClass, Listener } from './types.js';

/**
 * An annotation on a Gateway or its GatewayClass. `own` gives the Gateway a dedicated Service, and `shared`
 * serves it on the same address as Ingresses.
 */
export const addressAnnotation = 'flotilla.local/address';
const conditionType = 'flotilla.local/SharedAddress';

/**
 * The listener ports available on the address that Gateways share with Ingresses, regardless of which local
 * ports the gateway binds.
 */
export const sharedPorts: Readonly<Record<string, number>> = { HTTP: 80, HTTPS: 443 };

/**
 * Where a Gateway is served. A condition records it, so that the address stays the same.
 * - `Distinct`: on the address that Ingresses use, where no other Gateway has its hostnames.
 * - `Merged`: on that address regardless, by annotation or since an earlier release.
 * - `OwnService`: on the address of its own LoadBalancer Service.
 */
export type Placement = 'Distinct' | 'Merged' | 'OwnService';

export interface PlacementDeps {
  readonly sharedAddresses: readonly string[];
  hasService(gateway: Persisted<Gateway>): boolean;
}

/**
 * Decides whether each Gateway shares the Ingress address or gets its own Service. Call `place` in the order
 * of `byClaimToSharedAddress`.
 */
export class Placer {
  readonly #shared: Listener[] = [];
  readonly #deps: PlacementDeps;

  constructor(deps: PlacementDeps) {
    this.#deps = deps;
  }

  place(gateway: Persisted<Gateway>, gatewayClass: GatewayClass): Placement {
    const listeners = (gateway.spec.listeners ?? []).filter(({ protocol }) => Object.hasOwn(sharedPorts, protocol));
    const wanted = gateway.metadata.annotations?.[addressAnnotation] ?? gatewayClass.metadata.annotations?.[addressAnnotation];
    if (wanted !== 'shared' && (wanted !== undefined || this.#deps.hasService(gateway))) return 'OwnService';
    const isDistinct = this.#fits(gateway, listeners) && !listeners.some((one) => this.#overlaps(one));
    if (!isDistinct && wanted !== 'shared' && recordedPlacement(gateway) !== 'Merged') return 'OwnService';
    this.#shared.push(...listeners);
    return isDistinct ? 'Distinct' : 'Merged';
  }

  #fits({ spec }: Gateway, listeners: readonly Listener[]): boolean {
    return (
      listeners.every(({ protocol, port }) => port === sharedPorts[protocol]) &&
      (spec.addresses ?? []).every(({ value = '' }) => value === '' || this.#deps.sharedAddresses.includes(value)) &&
      spec.infrastructure?.labels === undefined &&
      spec.infrastructure?.annotations === undefined
    );
  }

  #overlaps({ port, hostname = '' }: Listener): boolean {
    return this.#shared.some((other) => other.port === port && intersection(hostname, other.hostname ?? '') !== undefined);
  }
}

/** Sorts Gateways by priority for the shared Ingress address: those that already use it first, then the oldest. */
export function byClaimToSharedAddress(a: Persisted<Gateway>, b: Persisted<Gateway>): number {
  const order: readonly unknown[] = ['Distinct', 'Merged'];
  const rank = (gateway: Persisted<Gateway>): string => {
    const at = order.indexOf(recordedPlacement(gateway));
    return `${at < 0 ? order.length : at} ${gateway.metadata.creationTimestamp} ${keyOf(gateway)}`;
  };
  return compareText(rank(a), rank(b));
}

/**
 * Reads a Gateway's `Placement` from its SharedAddress condition. An address without that condition means
 * `Merged`: it comes from an earlier release, which served all Gateways on one address.
 */
function recordedPlacement({ status }: Gateway): string | undefined {
  // Check the type, because the installed CRD may not validate the status.
  const conditions = Array.isArray(status?.conditions) ? status.conditions : [];
  const recorded = conditions.find((one) => one?.type === conditionType)?.reason;
  return recorded ?? ((status?.addresses?.length ?? 0) > 0 ? 'Merged' : undefined);
}

export function placementVerdict(placement: Placement, serviceName: string): Verdict {
  const messages = {
    Distinct: 'served on the same address and node ports as Ingresses',
    Merged: `shares ports 80 and 443 with other Gateways, whose routes may answer its requests; set the annotation ${addressAnnotation}=own to give it its own address`,
    OwnService: `served by the Service ${serviceName}`,
  };
  return { type: conditionType, isTrue: placement !== 'OwnService', reason: placement, message: messages[placement] };
}
