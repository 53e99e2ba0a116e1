/** The SIGs whose non-conformance specs can run without a cloud provider. */
const sigs = [
  'api-machinery',
  'apps',
  'auth',
  'autoscaling',
  'cli',
  'instrumentation',
  'network',
  'node',
  'scheduling',
  'storage',
];

/**
 * `other` selects the non-conformance specs of all SIGs; a SIG's name selects only its own.
 * Specs that deploy a CSI driver need more programs, so only `csi` selects them, and likewise `dra`. Those of `dual-stack` need such a cluster.
 */
export const groups: readonly string[] = ['conformance', 'other', 'csi', 'dra', 'dual-stack', ...sigs];

/**
 * A `[Feature:…]` tag marks a spec that needs something of the cluster. These are the ones that a
 * local cluster is meant to provide.
 */
const providedFeatures = new Set([
  'BootstrapTokens',
  'ComprehensiveNamespaceDraining',
  'ContainerRestartRules',
  'DynamicResourceAllocation',
  'EnvFiles',
  'EphemeralStorage',
  'Example',
  'HostAccess',
  'HPA',
  'HPAConfigurableTolerance',
  'ImageVolume',
  'Ingress',
  'InPlacePodVerticalScaling',
  'MutatingAdmissionPolicy',
  'IPv6DualStack',
  'NetworkPolicy',
  'NodeAuthorizer',
  'PodLevelResources',
  'PodPriority',
  'PodReadyToStartContainersCondition',
  'RelaxedDNSSearchValidation',
  'SchedulerAsyncPreemption',
  'ServiceAccountTokenNodeBindingValidation',
  'ServiceCIDRs',
  'SupplementalGroupsPolicy',
  'UserNamespacesSupport',
  'ValidatingAdmissionPolicy',
  'VolumeAttributesClass',
  'VolumeSnapshotDataSource',
]);

const excluded = [
  // Exclude specs that the suite marks as flaky, or that need alpha features or a specific provider.
  /\[(Flaky|Alpha|Provider:[^\]]*)\]/,
  // Exclude specs for the beta versions of the DRA API, which Kubernetes does not serve by default.
  /\[DRA\].* with v1beta\d API /,
  // Exclude specs that restart or partition nodes over SSH.
  /\[Disruptive\]/,
  // Exclude specs that need the image of a storage server.
  /NFS|Flexvolumes|gce-localssd/,
  /\[Driver: (?!(csi-hostpath|local|hostPath|hostPathSymlink|emptydir)\])/,
  // Exclude storage test patterns that the volume driver does not support, because such specs would only skip themselves.
  /\[Driver: (?!csi-).*\[Testpattern: (Dynamic|Generic Ephemeral|CSI Ephemeral|Ephemeral Snapshot|Pre-provisioned (Ephemeral )?Snapshot)/,
  /\[Testpattern: [^\]]*\((ext3|xfs)\)/,
  /\[Driver: local\].*\[Testpattern: Inline-volume/,
  /\[Driver: (hostPath|hostPathSymlink|emptydir)\].*\[Testpattern: Pre-provisioned/,
  /\[Driver: csi-hostpath\].*\[Testpattern: (Inline-volume|Pre-provisioned PV|[^\]]*\(ext4\))/,
];

export interface Selection {
  readonly groups: readonly string[];
  readonly focus?: RegExp | undefined;
  readonly skip?: RegExp | undefined;
}

export const isConformance = (spec: string): boolean => spec.includes('[Conformance]');

export const needsCsiDriver = (spec: string): boolean => /CSI Mock|CSI Volumes|MutableCSINodeAllocatableCount/.test(spec);

export const isDra = (spec: string): boolean => spec.includes('[DRA]');

export const needsDualStack = (spec: string): boolean => spec.includes('[Feature:IPv6DualStack]');

/** Whether the spec must have the cluster to itself. */
export const isSerial = (spec: string): boolean => /\[(Serial|Disruptive)\]/.test(spec);

export function selectSpecs(specs: readonly string[], selection: Selection): string[] {
  const chosenSigs = selection.groups.includes('other') ? sigs : selection.groups;
  const inGroup = (spec: string) => {
    if (isDra(spec) && selection.groups.includes('dra')) return canRun(spec);
    if (isConformance(spec)) return selection.groups.includes('conformance');
    if (!canRun(spec) || isDra(spec)) return false;
    if (needsDualStack(spec)) return selection.groups.includes('dual-stack');
    return needsCsiDriver(spec) ? selection.groups.includes('csi') : chosenSigs.some((sig) => spec.startsWith(`[sig-${sig}]`));
  };
  return narrow(specs.filter(inGroup), selection);
}

export function narrow(specs: readonly string[], { focus, skip }: Pick<Selection, 'focus' | 'skip'>): string[] {
  return specs.filter((spec) => (focus?.test(spec) ?? true) && !skip?.test(spec));
}

function canRun(spec: string): boolean {
  const features = [...spec.matchAll(/\[Feature:([^\]]+)\]/g)];
  return features.every(([, name = '']) => providedFeatures.has(name)) && !excluded.some((pattern) => pattern.test(spec));
}
