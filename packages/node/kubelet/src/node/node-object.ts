import {
  type ContainerImage,
  composeFileNames,
  composeNames,
  declarableFeatures,
  endedNames,
  type Node,
  type NodeAddress,
  type NodeCondition,
  type NodeStatus,
  nodeProbeConditions,
  type Taint,
  timeText,
} from '@flotilla/api';
import { isGateEnabled, kubernetesVersion } from '@flotilla/process';
import type { NodeProbeResult } from '@flotilla/system';
import type { KubeletConfig } from '../config.ts';
import type { PressureCondition } from '../configuration/eviction-thresholds.ts';
import { isExtendedResource } from '../pod-model/resources.ts';
import { bytesText } from './huge-pages.ts';
import type { Machine, MachineInfo } from './machine.ts';
import { probeResultConditions } from './node-probes.ts';
import type { RuntimeCapabilities } from './runtime-capabilities.ts';

export interface NodeProperties {
  readonly name: string;
  readonly address: string;
  readonly addresses?: KubeletConfig['nodeIps'];
  readonly externalAddress?: string | undefined;
  readonly port: number;
  readonly maxPods: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly runtimeVersion: string;
  /** Whether the runtime applies a pod's Compose annotation. */
  readonly appliesCompose?: boolean;
  readonly info: MachineInfo;
  /** `spec.providerID`; empty for none. */
  readonly providerId: string;
  readonly cloud: KubeletConfig['cloud'];
  /** The amount to subtract from a resource's capacity to get its allocatable amount. */
  reserved(resource: string, capacity: number): number;
}

/** The changing inputs of the node's status. */
export interface NodeState extends Readiness {
  readonly pressures: ReadonlySet<PressureCondition>;
  readonly probeResults?: readonly NodeProbeResult[] | undefined;
  readonly images: readonly ContainerImage[];
  /**
   * The runtime's features and handlers. Undefined until it has responded, which leaves them unchanged in the
   * Node's status.
   */
  readonly capabilities?: RuntimeCapabilities | undefined;
}

export interface Readiness {
  readonly ready: boolean;
  /** Why the node is not ready. */
  readonly message: string;
}

const declaredFeatures = declarableFeatures.filter(isGateEnabled);

/** The cloud controller manager removes this taint once it has initialized the node. */
const uninitialized: Taint = { key: 'node.cloudprovider.kubernetes.io/uninitialized', value: 'true', effect: 'NoSchedule' };
const composeLabels = [composeNames.nodeLabel, composeFileNames.nodeLabel, endedNames.nodeLabel];
const providedIp = 'alpha.kubernetes.io/provided-node-ip';

/** The Node as this kubelet registers it. */
export function newNode(facts: NodeProperties, status: NodeStatus): Node {
  const { name, info, providerId, cloud } = facts;
  const { [composeNames.nodeLabel]: _, ...labels } = facts.labels;
  const taints = [...facts.taints, ...(cloud === undefined ? [] : [uninitialized])];
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: {
        'beta.kubernetes.io/arch': info.architecture,
        'beta.kubernetes.io/os': 'linux',
        'kubernetes.io/hostname': name,
        ...labels,
        'kubernetes.io/arch': info.architecture,
        'kubernetes.io/os': 'linux',
        ...(facts.appliesCompose && Object.fromEntries(composeLabels.map((label) => [label, 'true']))),
      },
      annotations: {
        'volumes.kubernetes.io/controller-managed-attach-detach': 'true',
        ...(cloud?.givenIp !== undefined && { [providedIp]: cloud.givenIp }),
      },
    },
    spec: { ...(taints.length > 0 && { taints }), ...(providerId !== '' && { providerID: providerId }) },
    status,
  };
}

/** Returns a patch that corrects the labels that say what the node can run, or undefined if they are correct. */
export function platformLabelsPatch(
  facts: NodeProperties,
  { metadata }: Node,
): Readonly<Record<string, string | null>> | undefined {
  const wanted = newNode(facts, {}).metadata.labels ?? {};
  const wrong = ['kubernetes.io/arch', 'kubernetes.io/os', ...composeLabels].filter(
    (key) => metadata.labels?.[key] !== wanted[key],
  );
  return wrong.length === 0 ? undefined : Object.fromEntries(wrong.map((key) => [key, wanted[key] ?? null]));
}

/**
 * Builds the full status. A condition keeps its transition time from `old` if its status is
 * unchanged.
 */
export function nodeStatus(
  facts: NodeProperties,
  machine: Machine,
  state: NodeState,
  old: NodeStatus | undefined,
  nowMs: number,
): NodeStatus {
  const hugePages = Object.entries(machine.hugePages ?? {});
  const reservedBytes = hugePages.reduce((sum, [, bytes]) => sum + bytes, facts.reserved('memory', machine.memoryBytes));
  const formerSizes = Object.keys(old?.capacity ?? {}).filter((name) => name.startsWith('hugepages-'));
  const resources = {
    cpu: String(machine.cpus),
    'ephemeral-storage': `${Math.floor(machine.diskBytes / 1_024)}Ki`,
    'hugepages-1Gi': '0',
    'hugepages-2Mi': '0',
    ...Object.fromEntries(formerSizes.map((name) => [name, '0'])),
    ...Object.fromEntries(hugePages.map(([name, bytes]) => [name, bytesText(bytes)])),
    memory: `${Math.floor(machine.memoryBytes / 1_024)}Ki`,
    pods: String(facts.maxPods),
  };
  // Keep extended resources: an administrator or a device manager sets their capacity.
  const extended = Object.fromEntries(Object.entries(old?.capacity ?? {}).filter(([name]) => isExtendedResource(name)));

  return {
    capacity: { ...extended, ...resources },
    allocatable: {
      ...extended,
      ...resources,
      cpu: cpuText(machine.cpus - facts.reserved('cpu', machine.cpus)),
      'ephemeral-storage': String(machine.diskBytes - facts.reserved('ephemeral-storage', machine.diskBytes)),
      memory: `${Math.floor(Math.max(0, machine.memoryBytes - reservedBytes) / 1_024)}Ki`,
    },
    conditions: conditions(state, old, nowMs),
    addresses: addressesOf(facts, old?.addresses ?? []),
    images: state.images,
    ...(old?.features && { features: old.features }),
    ...(old?.runtimeHandlers && { runtimeHandlers: old.runtimeHandlers }),
    ...state.capabilities,
    ...(declaredFeatures.length > 0 && { declaredFeatures }),
    daemonEndpoints: { kubeletEndpoint: { Port: facts.port } },
    nodeInfo: {
      ...facts.info,
      operatingSystem: 'linux',
      containerRuntimeVersion: facts.runtimeVersion,
      kubeletVersion: kubernetesVersion,
      kubeProxyVersion: '',
    },
  };
}

/** With an external cloud provider, keeps the addresses that the Node already has. */
function addressesOf(
  { name, address, addresses = () => [address], externalAddress, cloud }: NodeProperties,
  known: readonly NodeAddress[],
): readonly NodeAddress[] {
  if (cloud !== undefined && known.length > 0) return known;
  const isKnown = cloud === undefined || cloud.givenIp !== undefined;
  return [
    ...(isKnown ? addresses().map((ip) => ({ type: 'InternalIP', address: ip })) : []),
    ...(externalAddress === undefined ? [] : [{ type: 'ExternalIP' as const, address: externalAddress }]),
    { type: 'Hostname', address: name },
  ];
}

/** Formats cores as a quantity: `2`, `1800m`. */
function cpuText(cores: number): string {
  const millis = Math.round(cores * 1_000);
  return millis % 1_000 === 0 ? String(millis / 1_000) : `${millis}m`;
}

/**
 * Builds a strategic merge patch, in which removed allocatable resources must be null. Unchanged
 * addresses and capacities are omitted, so that a concurrent update to them is not overwritten.
 */
export function nodeStatusPatch(seen: NodeStatus | undefined, { addresses, ...wanted }: NodeStatus): Record<string, unknown> {
  const gone = Object.keys(seen?.allocatable ?? {}).filter((name) => wanted.allocatable?.[name] === undefined);
  const isNew = JSON.stringify(seen?.addresses) !== JSON.stringify(addresses);
  return {
    ...wanted,
    // Addresses merge by type, which would keep only one of a dual-stack node's InternalIPs.
    ...(isNew && { addresses: [...(addresses ?? []), { $patch: 'replace' }] }),
    capacity: Object.fromEntries(
      Object.entries(wanted.capacity ?? {}).filter(([name, amount]) => seen?.capacity?.[name] !== amount),
    ),
    ...(seen?.nodeInfo?.swap && wanted.nodeInfo && { nodeInfo: { swap: null, ...wanted.nodeInfo } }),
    allocatable: { ...wanted.allocatable, ...Object.fromEntries(gone.map((name) => [name, null])) },
  };
}

/** A key for detecting status changes that need a write. It ignores the conditions' timestamps. */
export function statusKey(status: NodeStatus | undefined): string {
  const { capacity, allocatable, addresses, daemonEndpoints, nodeInfo } = status ?? {};
  const conditionKeys = (status?.conditions ?? [])
    .filter(({ type }) => own.has(type))
    .map(({ type, status: value, reason, message }) => [type, value, reason, message]);
  return JSON.stringify([
    sorted(capacity),
    sorted(allocatable),
    addresses,
    daemonEndpoints,
    sorted(nodeInfo),
    conditionKeys.sort(),
    status?.volumesInUse ?? [],
    status?.images ?? [],
    status?.features?.supplementalGroupsPolicy,
    (status?.runtimeHandlers ?? []).map(({ name = '', features }) => [name, sorted(features)]),
    status?.declaredFeatures ?? [],
  ]);
}

const own = new Set(['MemoryPressure', 'DiskPressure', 'PIDPressure', 'Ready', ...nodeProbeConditions]);

function conditions(
  { pressures, probeResults = [], ...readiness }: NodeState,
  old: NodeStatus | undefined,
  nowMs: number,
): NodeCondition[] {
  const verdicts = [
    ...probeResultConditions(probeResults, old),
    pressure(
      'MemoryPressure',
      pressures.has('MemoryPressure'),
      'KubeletHasInsufficientMemory',
      'kubelet has insufficient memory available',
      'KubeletHasSufficientMemory',
      'kubelet has sufficient memory available',
    ),
    pressure(
      'DiskPressure',
      pressures.has('DiskPressure'),
      'KubeletHasDiskPressure',
      'kubelet has disk pressure',
      'KubeletHasNoDiskPressure',
      'kubelet has no disk pressure',
    ),
    pressure(
      'PIDPressure',
      pressures.has('PIDPressure'),
      'KubeletHasInsufficientPID',
      'kubelet has insufficient PID available',
      'KubeletHasSufficientPID',
      'kubelet has sufficient PID available',
    ),
    readiness.ready
      ? { type: 'Ready', status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' }
      : { type: 'Ready', status: 'False', reason: 'KubeletNotReady', message: readiness.message },
  ];

  return verdicts.map((verdict) => {
    const before = old?.conditions?.find(({ type }) => type === verdict.type);
    const since = before?.status === verdict.status ? before.lastTransitionTime : undefined;
    return { ...verdict, lastHeartbeatTime: timeText(nowMs), lastTransitionTime: since ?? timeText(nowMs) };
  });
}

function pressure(type: string, bad: boolean, badReason: string, badMessage: string, goodReason: string, goodMessage: string) {
  return bad
    ? { type, status: 'True', reason: badReason, message: badMessage }
    : { type, status: 'False', reason: goodReason, message: goodMessage };
}

function sorted(object: object | undefined): unknown {
  return object === undefined ? undefined : Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1));
}
