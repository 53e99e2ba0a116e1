import type { Container, Pod } from '@flotilla/api';
import type { ContainerSecurity, PodSandboxConfig, SecurityProfile } from '@flotilla/runtimes';

/** Merges the pod's and the container's security contexts. The container's takes precedence. */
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
    // no_new_privs is pointless for a privileged container.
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

/** The security settings of the pod's sandbox and its pause process. */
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

/** Converts a UID or GID to a number. This is lossless, because API validation limits these int64 fields to 31 bits. */
function idOf(id: number | bigint | undefined): number | undefined {
  return id === undefined ? undefined : Number(id);
}

function profileOf(
  profile: { readonly type: string; readonly localhostProfile?: string } | undefined,
): SecurityProfile | undefined {
  if (profile === undefined) return undefined;
  // The cast is safe, because the API server validates the profile type.
  return { type: profile.type as SecurityProfile['type'], localhost: profile.localhostProfile ?? '' };
}
