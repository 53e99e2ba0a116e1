import type { LoadBalancerIngress, Node, NodeAddress, Persisted, Service } from '@flotilla/api';

/**
 * The infrastructure operations that the cloud controllers call. If a provider omits a field, the controllers
 * that need it do not run.
 */
export interface CloudProvider {
  readonly instances?: Instances | undefined;
  readonly routes?: Routes | undefined;
  readonly loadBalancers?: LoadBalancers | undefined;
}

export interface InstanceMetadata {
  readonly providerId: string;
  readonly addresses: readonly NodeAddress[];
  readonly instanceType?: string | undefined;
  readonly zone?: string | undefined;
  readonly region?: string | undefined;
}

export interface Instances {
  /**
   * Looks up the providerID, addresses and topology of a node's instance.
   * @returns undefined if this provider does not manage the node
   */
  metadata(node: Node): Promise<InstanceMetadata | undefined>;
  /** Returns the state of a node's instance. `gone` causes the Node to be deleted, so throw if the state is uncertain. */
  state(node: Node): Promise<'running' | 'shutdown' | 'gone'>;
}

export interface Route {
  /** A node's pod CIDR. */
  readonly destination: string;
  /** The target node's InternalIP. */
  readonly via: string;
}

export interface Routes {
  /** Lists only the routes that `create` added. */
  list(): Promise<readonly Route[]>;
  create(route: Route): Promise<void>;
  delete(route: Route): Promise<void>;
}

/** A Service's new status, or why it has no load balancer. */
export type Assignment =
  { readonly ingress: readonly LoadBalancerIngress[]; readonly warning?: string } | { readonly error: string };

export interface LoadBalancers {
  /**
   * Brings the load balancers in line with all Services of the cluster.
   * @returns the changes, by `namespace/name`
   */
  sync(services: readonly Persisted<Service>[]): Promise<ReadonlyMap<string, Assignment>>;
  /** Runs the load balancers' background work, such as announcing addresses, while this process is the elected leader. */
  run(signal: AbortSignal): Promise<void>;
}
