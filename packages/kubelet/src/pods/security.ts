import type { Container, Pod } from '@flotilla/api';
import type { ContainerSecurity, PodSandboxConfig, SecurityProfile } from '@flotilla/runtimes';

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
    seLinux: own.seLinuxOptions ?? ofPod.seLinuxOptions,
    supplementalGroupsPolicy: groupsPolicy(pod.spec),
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
    seLinux: spec.securityContext?.seLinuxOptions,
    supplementalGroupsPolicy: groupsPolicy(spec),
  };
}

function groupsPolicy({ securityContext }: Pod['spec']): 'Merge' | 'Strict' {
  return securityContext?.supplementalGroupsPolicy === 'Strict' ? 'Strict' : 'Merge';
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
