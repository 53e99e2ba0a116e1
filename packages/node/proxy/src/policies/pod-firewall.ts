import { hasReason, type Namespace, type NetworkPolicy, type Node, type Persisted, type Pod, resourceTypes } from '@flotilla/api';
import { errorMessage, sleep } from '@flotilla/base';
import { type Informer, InformerFactory, type ObjectReader } from '@flotilla/client';
import type { KernelTableDeps } from '../kernel-table/kernel-table.js';
import { policiesWaitMs } from '../limits.js';
import { familyOf, type IpFamily } from '../plan/ip-address.js';
import { podCidrs } from '../plan/plan-routes.js';
import type { Flow } from '../plan/rule.js';
import { SyncLoop } from '../sync-loop.js';
import { type Warning, WarningReporter } from '../warnings.js';
import { allowsFlow } from './allows-flow.js';
import { BridgedPods } from './bridged-pods.js';
import { PodGroups } from './pod-groups.js';
import { PolicyTable } from './policy-table.js';
import { type PolicyWarningsDeps, policyRecorder, warnOfPolicies } from './policy-warnings.js';
import type { SystemPeer } from './system-peers.js';
import { watchPods } from './watch-pods.js';

export interface PodFirewallDeps extends PolicyWarningsDeps, KernelTableDeps {
  readonly nodes: Pick<ObjectReader<Node>, 'get'>;
  /** The cluster CIDR of each IP family. */
  readonly podRanges: Readonly<Partial<Record<IpFamily, string>>>;
  /** Whether nftables marks this node's own connections to pods with TTL 255. False where the kernel forbids that. */
  readonly setsTtl?: boolean;
  /**
   * Returns the host processes that NetworkPolicies can select like pods: cluster DNS and the gateway.
   * Undefined until the informers have synced.
   */
  readonly systemPeers?: () => readonly SystemPeer[] | undefined;
}

/**
 * Informers for the objects that policies select. Started with the first policy: most clusters have
 * none, and otherwise every node would watch every pod.
 */
interface Peers {
  readonly pods: Informer<Pod>;
  readonly namespaces: Informer<Namespace>;
}

const families = ['IPv4', 'IPv6'] as const;

/** Maintains the tables that enforce NetworkPolicies and masquerade pod egress. */
export class PodFirewall {
  readonly #deps: PodFirewallDeps;
  readonly #factory: InformerFactory;
  readonly #policies: Informer<NetworkPolicy>;
  readonly #tables: ReadonlyMap<IpFamily, PolicyTable>;
  readonly #bridged: BridgedPods;
  readonly #loop: SyncLoop;
  readonly #reporter: WarningReporter;
  /** Why NetworkPolicies are not enforced, and the AbortController that stops the `NotEnforced` events about it. */
  #warning: { readonly problem: string; readonly stop: AbortController } | undefined;
  #signal = new AbortController().signal;
  #peers: Peers | undefined;
  /**
   * A pod index per IP family, for checking NetworkPolicies in userspace mode. Built on demand, and cleared
   * at every change.
   */
  readonly #groups = new Map<IpFamily, PodGroups>();
  /**
   * The startup wait for NetworkPolicies: `on` while pod traffic is blocked until they sync, and `over` if
   * the proxy gave up because it may not list them.
   */
  #wait: 'off' | 'on' | 'over' = 'off';

  constructor(deps: PodFirewallDeps) {
    this.#deps = deps;
    this.#factory = new InformerFactory(deps.client);
    this.#policies = this.#factory.informer(resourceTypes.networkPolicies);
    this.#tables = new Map(
      families.map((family) => [family, new PolicyTable(family, deps.podRanges[family], deps, deps.setsTtl)]),
    );
    const recorder = policyRecorder(deps);
    this.#reporter = new WarningReporter((object, reason, message) => recorder.warning(object, reason, message), deps.log);
    this.#bridged = new BridgedPods(Object.values(deps.podRanges), deps.run);
    this.#loop = new SyncLoop('applying network policies', () => this.#sync(), deps);
    listen(this.#policies, this.changed, ({ spec }) => spec);
  }

  /** Requests a sync. Call it periodically and when this node's pod CIDR changes. */
  readonly changed = (): void => {
    this.#groups.clear();
    this.#loop.changed();
  };

  get problem(): string | undefined {
    return this.#wait === 'over' && !this.#hasSyncedInputs()
      ? 'the proxy is forbidden to list NetworkPolicies'
      : this.#warning?.problem;
  }

  allows(flow: Flow): boolean {
    if (!this.#hasSyncedInputs()) return this.#wait === 'over';
    const { nodes, nodeName } = this.#deps;
    const family = familyOf(flow.target.ip);
    const groups =
      this.#groups.get(family) ??
      new PodGroups(this.#peers?.pods.list() ?? [], this.#peers?.namespaces.list() ?? [], nodeName, family, this.#system);
    this.#groups.set(family, groups);
    return allowsFlow(flow, this.#policies.list(), groups, podCidrs(nodes.get(nodeName)));
  }

  /** Runs until the signal aborts, and leaves the kernel rules in place. */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    this.#openIfForbidden(signal).catch(() => {}); // Ignore a rejection, which happens only when the signal aborts.
    this.changed();
    this.#changedWhenSynced(this.#policies);
    await this.#factory.run(signal);
    await this.#loop.close();
    this.#warning?.stop.abort();
  }

  async #sync(): Promise<boolean> {
    const { nodes, nodeName } = this.#deps;
    const policies = this.#policies.list();
    if (policies.length > 0 && this.#peers === undefined) this.#watchPeers();
    if (!this.#hasSyncedInputs()) {
      // Keep the rules of an earlier process. If there are none, block pod traffic until the
      // policies have synced.
      for (const table of this.#tables.values()) {
        if (this.#wait === 'over') await table.open();
        else if (await table.close()) this.#wait = 'on';
      }
      return true;
    }
    const pods = this.#peers?.pods.list() ?? [];
    const namespaces = this.#peers?.namespaces.list() ?? [];
    const ranges = podCidrs(nodes.get(nodeName));
    let warnings: readonly Warning[] = [];
    for (const [family, table] of this.#tables) {
      const nodeRanges = ranges.filter((range) => familyOf(range) === family);
      const own = await table
        .apply({ policies, pods, namespaces, nodeName, nodeRanges, system: this.#system ?? [] })
        .catch((error: unknown) => {
          this.#warn(errorMessage(error).split('\n')[0]);
          throw error;
        });
      warnings = warnings.concat(own);
    }
    this.#reporter.report(warnings);
    this.#warn(policies.length > 0 ? await this.#bridged.problem() : undefined);
    return true;
  }

  get #system(): readonly SystemPeer[] | undefined {
    return this.#deps.systemPeers === undefined ? [] : this.#deps.systemPeers();
  }

  #warn(problem: string | undefined): void {
    if (problem === this.#warning?.problem) return;
    this.#warning?.stop.abort();
    this.#warning = undefined;
    if (problem === undefined) return;
    const stop = new AbortController();
    this.#warning = { problem, stop };
    void warnOfPolicies(problem, this.#deps, stop.signal);
  }

  /** Whether the policies, and the objects that they select, have synced. */
  #hasSyncedInputs(): boolean {
    const { hasSynced } = this.#policies;
    const peers = this.#peers;
    return (
      hasSynced && (peers === undefined || (peers.pods.hasSynced && peers.namespaces.hasSynced && this.#system !== undefined))
    );
  }

  /**
   * While the API is unreachable, pod traffic stays blocked. Only a proxy whose role does not cover NetworkPolicies, like kube-proxy's in a
   * stock cluster, gives up enforcing them.
   */
  async #openIfForbidden(signal: AbortSignal): Promise<void> {
    const { client, clock, log } = this.#deps;
    while (this.#wait !== 'over') {
      await sleep(clock, policiesWaitMs, signal);
      if (this.#hasSyncedInputs()) return;
      const response = await client
        .resource(resourceTypes.networkPolicies)
        .list({ limit: 1, signal })
        .catch((error: unknown) => error);
      if (this.#wait !== 'on') continue;
      if (hasReason(response, 'Forbidden')) this.#wait = 'over';
      else log.warn({}, 'pod traffic is blocked until NetworkPolicies and the pods and namespaces they select are listed');
    }
    log.error(
      {},
      'forbidden to list NetworkPolicies, so pod traffic is allowed; bind the ClusterRole flotilla:network-policies to the proxy',
    );
    this.changed();
  }

  #watchPeers(): void {
    const namespaces = this.#factory.informer(resourceTypes.namespaces);
    listen(namespaces, this.changed, () => undefined);
    this.#changedWhenSynced(namespaces);
    const use = (pods: Informer<Pod>) => {
      this.#peers = { pods, namespaces };
      listen(pods, this.changed, ({ spec, status }) => [spec?.nodeName, status?.phase, status?.podIPs]);
      this.#changedWhenSynced(pods);
    };
    watchPods({ client: this.#deps.client, factory: this.#factory, signal: this.#signal, use });
  }

  /** Requests a sync after the initial list, since an empty list calls no handler. */
  #changedWhenSynced(informer: { synced(signal: AbortSignal): Promise<void> }): void {
    informer.synced(this.#signal).then(this.changed, () => {}); // Ignore a rejection, which happens only on shutdown.
  }
}

/** @param relevant extracts the fields that trigger a sync, in addition to the labels */
function listen<T extends NetworkPolicy | Namespace | Pod>(
  informer: Informer<T>,
  changed: () => void,
  relevant: (object: Persisted<T>) => unknown,
): void {
  const digest = (object: Persisted<T>) => JSON.stringify([object.metadata.labels, relevant(object)]);
  informer.addHandler({
    added: changed,
    updated: (before, after) => {
      if (digest(before) !== digest(after)) changed();
    },
    deleted: changed,
  });
}
