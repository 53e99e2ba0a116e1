import { defaultGatewaySource, type EndpointSlice, gatewaySource, type KubernetesObject, type Service } from '@flotilla/api';
import { type Ip, parseIp } from '@flotilla/base';
import type { Warning } from '../warnings.ts';

export interface SourceInputs {
  readonly nodeName: string;
  /** Those with an endpoint on this node. */
  readonly slices: readonly EndpointSlice[];
  serviceOf(slice: EndpointSlice): Service | undefined;
  /** The ConfigMap `gatewaySource.since`. */
  readonly since: KubernetesObject | undefined;
}

/**
 * Where the Services of a pod disagree, the first of these decides. So an annotation counts more than a default, and a new Service does
 * not change what the pods of a running site see.
 */
const precedence = ['node', 'private', 'node by default', 'private by default'];

/** Chooses the pods of this node that see the gateway's private address. Unready ones count, so that the rule precedes their first request. */
export function planSources({ nodeName, slices, serviceOf, since }: SourceInputs): {
  readonly pods: readonly Ip[];
  readonly warnings: readonly Warning[];
} {
  const choices = new Map<Ip, string[]>();
  const warnings: Warning[] = [];
  for (const slice of slices) {
    const service = serviceOf(slice);
    if (service === undefined) continue;

    const stated = service.metadata.annotations?.[gatewaySource.annotation];
    const isValid = stated === 'private' || stated === 'node';
    if (stated !== undefined && !isValid) {
      const message = `the annotation ${gatewaySource.annotation} is ignored: it must be "private" or "node"`;
      warnings.push({ object: service, reason: 'InvalidGatewaySource', message });
    }

    const choice = isValid ? stated : `${defaultGatewaySource(service, since)} by default`;
    const own = (slice.endpoints ?? []).filter((endpoint) => endpoint.nodeName === nodeName);
    for (const ip of own.flatMap(({ addresses }) => parseIp(addresses[0] ?? '') ?? [])) choices.getOrInsert(ip, []).push(choice);
  }

  const isPrivate = (made: readonly string[]) => precedence.find((choice) => made.includes(choice))?.startsWith('private');
  return { pods: [...choices].flatMap(([ip, made]) => (isPrivate(made) ? ip : [])), warnings };
}
