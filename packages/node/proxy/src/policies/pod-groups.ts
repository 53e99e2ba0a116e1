import {
  type LabelSelector,
  labelSelectorRequirements,
  matchesRequirements,
  type Namespace,
  type NetworkPolicy,
  type NetworkPolicyPeer,
  type Pod,
} from '@flotilla/api';
import { type Ip, parseIp } from '@flotilla/base';
import { familyOf, type IpFamily } from '../plan/ip-address.js';
import { type SystemPeer, systemNamespace } from './system-peers.js';

/** A pod that is not finished and does not use the host network. */
export interface NetworkPod {
  readonly pod: Pod;
  /** The pod's IP in the groups' family, if its status has one. */
  readonly ip: Ip | undefined;
  /** True if the pod's status has no IP yet. */
  readonly isStarting: boolean;
  readonly isLocal: boolean;
}

/** Pods with the same namespace and labels, so that a selector is evaluated once per group. */
interface PodGroup {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly pods: NetworkPod[];
}

const finished: ReadonlySet<string> = new Set(['Succeeded', 'Failed']);

/** Finds pods by selectors. */
export class PodGroups {
  readonly all: readonly NetworkPod[];
  /** The IP family of the pod addresses. */
  readonly family: IpFamily;
  readonly #system: readonly SystemPeer[];
  readonly #groups = new Map<string, PodGroup>();
  readonly #namespaces: ReadonlyMap<string, Readonly<Record<string, string>>>;

  constructor(
    pods: readonly Pod[],
    namespaces: readonly Namespace[],
    nodeName: string,
    family: IpFamily,
    system: readonly SystemPeer[] = [],
  ) {
    this.#system = system;
    this.family = family;
    this.#namespaces = new Map(namespaces.map(({ metadata }) => [metadata.name ?? '', metadata.labels ?? {}]));
    for (const pod of pods) {
      if (pod.spec?.hostNetwork === true || finished.has(pod.status?.phase ?? '')) continue;
      const { podIP, podIPs = (podIP ?? '') === '' ? [] : [{ ip: podIP ?? '' }] } = pod.status ?? {};
      const isLocal = pod.spec?.nodeName === nodeName;
      this.#groupOf(pod).pods.push({
        pod,
        isLocal,
        isStarting: podIPs.length === 0,
        ip: podIPs.flatMap(({ ip }) => parseIp(ip) ?? []).find((ip) => familyOf(ip) === family),
      });
    }
    this.all = [...this.#groups.values()].flatMap((group) => group.pods);
  }

  /**
   * @param within a namespace name or a namespace selector
   * @param selector undefined selects all pods
   */
  select(within: string | LabelSelector, selector: LabelSelector | undefined): readonly NetworkPod[] {
    const isWithin = typeof within === 'string' ? (namespace: string) => namespace === within : this.#inNamespaces(within);
    const requirements = labelSelectorRequirements(selector ?? {});
    const found: NetworkPod[] = [];
    for (const { namespace, labels, pods } of this.#groups.values()) {
      if (isWithin(namespace) && matchesRequirements(requirements, labels)) found.push(...pods);
    }
    return found;
  }

  /** The pods that a policy applies to. An invalid selector, which older API servers accept, isolates the whole namespace. */
  isolatedBy({ metadata: { namespace = '' }, spec }: NetworkPolicy): readonly NetworkPod[] {
    try {
      return this.select(namespace, spec.podSelector);
    } catch {
      // The `podSelector` is invalid, so fail closed: select every pod in the namespace.
      return this.select(namespace, undefined);
    }
  }

  /**
   * Returns the host processes (cluster DNS and the gateway) that a NetworkPolicy rule's peers select as if
   * they were pods in kube-system.
   * @param namespace the policy's namespace
   */
  selectSystem(peers: readonly NetworkPolicyPeer[], namespace: string | undefined): readonly SystemPeer[] {
    const inSystem = peers.filter(({ ipBlock, namespaceSelector }) => {
      if (ipBlock !== undefined) return false;
      if (namespaceSelector === undefined) return namespace === systemNamespace;
      const labels = this.#namespaces.get(systemNamespace);
      return labels !== undefined && matchesRequirements(labelSelectorRequirements(namespaceSelector), labels);
    });
    return this.#system.filter(({ labels }) =>
      inSystem.some(({ podSelector = {} }) => matchesRequirements(labelSelectorRequirements(podSelector), labels)),
    );
  }

  #inNamespaces(selector: LabelSelector): (namespace: string) => boolean {
    const requirements = labelSelectorRequirements(selector);
    const selected = [...this.#namespaces].filter(([, labels]) => matchesRequirements(requirements, labels));
    const names = new Set(selected.map(([name]) => name));
    return (namespace) => names.has(namespace);
  }

  #groupOf({ metadata: { namespace = '', labels = {} } }: Pod): PodGroup {
    const key = `${namespace} ${JSON.stringify(labels)}`;
    let group = this.#groups.get(key);
    if (group === undefined) {
      group = { namespace, labels, pods: [] };
      this.#groups.set(key, group);
    }
    return group;
  }
}
