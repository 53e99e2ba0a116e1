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
  /** The addresses of all pods. */
  readonly podRanges: Readonly<Partial<Record<IpFamily, string>>>;
  /** False where the kernel forbids setting the TTL. */
  readonly setsTtl?: boolean;
  /** Returns undefined until they are known. */
  readonly systemPeers?: () => readonly SystemPeer[] | undefined;
}

/** Whom policies are about. Watched only while there are policies: most clusters have none, and every node would hear of every pod. */
interface Peers {
  readonly pods: Informer<Pod>;
  readonly namespaces: Informer<Namespace>;
}

const families = ['IPv4', 'IPv6'] as const;

/** Keeps the tables of pods: NetworkPolicies of this node's pods, and the address with which pods leave the cluster. */
export class PodFirewall {
  readonly #deps: PodFirewallDeps;
  readonly #factory: InformerFactory;
  readonly #policies: Informer<NetworkPolicy>;
  readonly #tables: ReadonlyMap<IpFamily, PolicyTable>;
  readonly #bridged: BridgedPods;
  readonly #loop: SyncLoop;
  readonly #reporter: WarningReporter;
  /** Tells why some policies are not enforced, until they are. */
  #warning: { readonly problem: string; readonly stop: AbortController } | undefined;
  #signal = new AbortController().signal;
  #peers: Peers | undefined;
  /** For relayed connections; built on demand, dropped at every change. */
  readonly #groups = new Map<IpFamily, PodGroups>();
  /** Whether pods are kept from all traffic until their policies are known. */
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

  /** To be called when this node got another pod range, and now and then. */
  readonly changed = (): void => {
    this.#groups.clear();
    this.#loop.changed();
  };

  get problem(): string | undefined {
    return this.#wait === 'over' && !this.#isTold() ? 'the proxy is forbidden to list NetworkPolicies' : this.#warning?.problem;
  }

  allows(flow: Flow): boolean {
    if (!this.#isTold()) return this.#wait === 'over';
    const { nodes, nodeName } = this.#deps;
    const family = familyOf(flow.target.ip);
    const groups =
      this.#groups.get(family) ??
      new PodGroups(this.#peers?.pods.list() ?? [], this.#peers?.namespaces.list() ?? [], nodeName, family, this.#system);
    this.#groups.set(family, groups);
    return allowsFlow(flow, this.#policies.list(), groups, podCidrs(nodes.get(nodeName)));
  }

  /** Until the signal aborts. What is in the kernel stays. */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    this.#openIfForbidden(signal).catch(() => {}); // rejects only when the signal aborts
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
    if (!this.#isTold()) {
      // What an earlier process left goes on; on a host that has just started, pods wait for their policies.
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

  /** Whether the policies are known, and all that they are about. */
  #isTold(): boolean {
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
      if (this.#isTold()) return;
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

  /** An empty list is news too, and no handler hears of it. */
  #changedWhenSynced(informer: { synced(signal: AbortSignal): Promise<void> }): void {
    informer.synced(this.#signal).then(this.changed, () => {}); // rejects only when the process is told to stop
  }
}

/** @param relevant what matters besides labels; most updates change neither */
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
