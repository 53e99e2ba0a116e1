export const podRoutings = ['vxlan', 'direct'] as const;
export type PodRouting = (typeof podRoutings)[number];

/** How the machines of a cluster use their network. A cluster without these settings has `formerNetwork`. */
export interface NetworkSettings {
  /** How pod traffic reaches a node of the same subnet. Between subnets it is always tunnelled. */
  readonly podRouting: PodRouting;
  /** The port of cluster DNS on the nodes' addresses. Pods query port 53 of its Service. */
  readonly dnsPort: number;
  /** Increases with each change. Machines adopt the highest, so the restore of an old snapshot undoes nothing. */
  readonly revision: number;
}

export const formerNetwork: NetworkSettings = { podRouting: 'direct', dnsPort: 53, revision: 0 };
/** The key of the settings in the ConfigMap `kubeadm-config`. */
export const networkKey = 'Network';
/** The Node annotation with the settings that are in effect on that node. */
export const networkAnnotation = 'flotilla.local/network';

export const vxlan = { device: 'flotilla.vxlan', port: 8_472, overheadBytes: 50 } as const;

export function networkSettingsText({ podRouting, dnsPort, revision }: NetworkSettings): string {
  return `podRouting=${podRouting} dnsPort=${dnsPort} revision=${revision}`;
}

/** @returns undefined if the text is missing or damaged */
export function parseNetworkSettings(text = ''): NetworkSettings | undefined {
  const [, routing, port, revision] = /^podRouting=(\w+) dnsPort=([1-9]\d{0,4}) revision=(\d{1,15})$/.exec(text) ?? [];
  const podRouting = podRoutings.find((known) => known === routing);
  if (podRouting === undefined || Number(port) > 65_535) return undefined;
  return { podRouting, dnsPort: Number(port), revision: Number(revision) };
}

/** A node of an earlier release, or with Kubernetes' own kubelet, has no annotation. */
export function networkOfNode(
  node: { readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined } } | undefined,
): NetworkSettings {
  return parseNetworkSettings(node?.metadata.annotations?.[networkAnnotation]) ?? formerNetwork;
}
