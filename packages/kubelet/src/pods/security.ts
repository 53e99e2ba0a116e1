import { type Container, type Pod, quantityMilliValue, quantityValue } from '@flotilla/api';
import type { ContainerResources, ContainerSecurity, PodSandboxConfig, SecurityProfile } from '@flotilla/runtimes';
import { criticalPriority } from './critical.js';

/** What the pod and the container ask for together; the container's own words win. */
export function containerSecurity(pod: Pod, container: Container, seccompDefault: boolean): ContainerSecurity {
  const ofPod = pod.spec.securityContext ?? {};
  const own = container.securityContext ?? {};
  const fsGroup = ofPod.fsGroup === undefined ? [] : [ofPod.fsGroup];
  return {
    runAsUser: idOf(own.runAsUser ?? ofPod.runAsUser),
    runAsGroup: idOf(own.runAsGroup ?? ofPod.runAsGroup),
    runAsNonRoot: own.runAsNonRoot ?? ofPod.runAsNonRoot ?? false,
    supplementalGroups: [...(ofPod.supplementalGroups ?? []), ...fsGroup].map(Number),
    addCapabilities: own.capabilities?.add ?? [],
    dropCapabilities: own.capabilities?.drop ?? [],
    privileged: own.privileged === true,
    readOnlyRootFilesystem: own.readOnlyRootFilesystem === true,
    // What may do everything already gains nothing by new privileges.
    noNewPrivileges: own.allowPrivilegeEscalation === false && own.privileged !== true,
    unmaskedProc: own.procMount === 'Unmasked',
    seccomp: profileOf(own.seccompProfile ?? ofPod.seccompProfile) ?? {
      type: seccompDefault && own.privileged !== true ? 'RuntimeDefault' : 'Unconfined',
      localhost: '',
    },
    appArmor: profileOf(own.appArmorProfile ?? ofPod.appArmorProfile),
  };
}

/** What concerns the pod as a whole, whose sandbox has a process of its own. */
export function sandboxSecurity({ spec }: Pod): PodSandboxConfig['security'] {
  const { runAsUser, runAsGroup, fsGroup, supplementalGroups = [] } = spec.securityContext ?? {};
  const containers = [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])];
  return {
    runAsUser: idOf(runAsUser),
    runAsGroup: idOf(runAsGroup),
    supplementalGroups: [...(fsGroup === undefined ? [] : [fsGroup]), ...supplementalGroups].map(Number),
    privileged: containers.some(({ securityContext }) => securityContext?.privileged === true),
  };
}

/** Users and groups are 64 bits in the API, which allows those of 31. */
function idOf(id: number | bigint | undefined): number | undefined {
  return id === undefined ? undefined : Number(id);
}

function profileOf(
  profile: { readonly type: string; readonly localhostProfile?: string } | undefined,
): SecurityProfile | undefined {
  if (profile === undefined) return undefined;
  return { type: profile.type as SecurityProfile['type'], localhost: profile.localhostProfile ?? '' }; // the API checks it
}

export function containerResources(pod: Pod, container: Container, nodeMemoryBytes: number): ContainerResources {
  const { limits = {}, requests = {} } = container.resources ?? {};
  const cpuRequest = requests['cpu'] ?? limits['cpu'];
  return {
    memoryBytes: limits['memory'] === undefined ? undefined : quantityValue(limits['memory']),
    cpuMillis: limits['cpu'] === undefined ? undefined : quantityMilliValue(limits['cpu']),
    cpuRequestMillis: cpuRequest === undefined ? undefined : quantityMilliValue(cpuRequest),
    oomScoreAdj: oomScoreAdj(pod, quantityValue(requests['memory'] ?? '0'), nodeMemoryBytes),
  };
}

/** Kubernetes' order in which containers are killed when the node is out of memory: those that use more than they asked for come first. */
function oomScoreAdj({ spec, status }: Pod, requestBytes: number, nodeMemoryBytes: number): number {
  if ((spec.priority ?? 0) >= criticalPriority || status?.qosClass === 'Guaranteed') return -997;
  if (status?.qosClass === 'BestEffort') return 1_000;
  return Math.min(999, Math.max(3, 1_000 - Math.floor((1_000 * requestBytes) / nodeMemoryBytes)));
}
