import type { Persisted, Service } from '@flotilla/api';
import { type Informer, isServedOnNodes, keyOf } from '@flotilla/client';
import { addressesOf } from './gateway-api/own-service.js';

const key = 'kube-system/gateway';

/** The Service in front of all gateway processes, which Ingresses share. */
export class SharedService {
  readonly #services: Informer<Service>;
  readonly #fallback: readonly string[];

  /** @param fallback the addresses to publish unless a load balancer serves the Service */
  constructor(services: Informer<Service>, fallback: readonly string[], changed: () => void) {
    this.#services = services;
    this.#fallback = fallback;
    const onEvent = (service: Persisted<Service>) => keyOf(service) === key && changed();
    services.addHandler({ added: onEvent, updated: onEvent, deleted: onEvent });
  }

  get isOnNodes(): boolean {
    const service = this.#services.get(key);
    return service !== undefined && isServedOnNodes(service);
  }

  get hasOnlyNodePorts(): boolean {
    return this.#services.get(key)?.spec.type === 'NodePort';
  }

  /** The addresses in the status of Ingresses and Gateways. */
  readonly addresses = (): readonly string[] => {
    const assigned = addressesOf(this.#services.get(key));
    return this.isOnNodes || assigned.length > 0 ? assigned : this.#fallback;
  };

  /** The HTTP and HTTPS ports at those addresses; none if they are the standard ones. */
  readonly ports = (): readonly number[] =>
    this.hasOnlyNodePorts ? [this.nodePort('http'), this.nodePort('https')].filter((port) => port !== undefined) : [];

  /** Whether this port of every node leads to the gateways. */
  servesOnNodes(port: number): boolean {
    const ports = this.#services.get(key)?.spec.ports ?? [];
    return ports.some((servicePort) => servicePort.nodePort === port || (this.isOnNodes && servicePort.port === port));
  }

  /** Whether this is an address and port of the Service itself. */
  servesAt(address: string, port: number): boolean {
    const service = this.#services.get(key);
    const addresses = [service?.spec.clusterIPs ?? [], service?.spec.externalIPs ?? [], addressesOf(service)].flat();
    return addresses.includes(address) && service?.spec.ports?.some((servicePort) => servicePort.port === port) === true;
  }

  nodePort(name: 'http' | 'https'): number | undefined {
    return this.#services.get(key)?.spec.ports?.find((port) => port.name === name)?.nodePort;
  }
}
