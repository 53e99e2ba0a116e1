import { type FieldError, forbidden } from '../errors/field-error.js';
import type { Container, ContainerStatus, PodSpec, PodStatus } from '../generated/types.js';
import type { Draft } from '../objects.js';
import { between } from '../validation/check.js';
import { mayRestart } from './restart-rules.js';
import { statusLists } from './visit-containers.js';

const idMax = 2_147_483_647;

/** Validates the `user` of each container status against the pod's operating system. */
function validateContainerUsers(statuses: readonly Draft<ContainerStatus>[], field: string, system: string): FieldError[] {
  return statuses.flatMap(({ user }, index) => {
    const at = `${field}[${index}].user.linux`;
    const { linux } = user ?? {};
    if (linux === undefined) return [];
    if (system === 'windows') return [forbidden(at, 'cannot be set for a windows pod')];
    if (system !== 'linux') return [];
    return [
      ...between(`${at}.uid`, linux.uid, 0, idMax),
      ...between(`${at}.gid`, linux.gid, 0, idMax),
      ...(linux.supplementalGroups ?? []).flatMap((group, place) =>
        between(`${at}.supplementalGroups[${place}]`, group, 0, idMax),
      ),
    ];
  });
}

type StatusList = (typeof statusLists)[number];

export function validateAllUsers(status: Draft<PodStatus>, spec: PodSpec): FieldError[] {
  return statusLists.flatMap((name) => validateContainerUsers(status[name] ?? [], `status.${name}`, spec.os?.name ?? 'linux'));
}

/** Rejects a transition out of `terminated` for a container that will not be restarted. */
export function validateTerminatedStates(now: Draft<PodStatus>, before: PodStatus, spec: PodSpec): FieldError[] {
  // For a container that is not in the spec, the pod's `restartPolicy` decides. Kubernetes rejects the transition.
  const restarts = (containers: readonly Container[], { name, state }: ContainerStatus) =>
    mayRestart(spec, containers.find((container) => container.name === name) ?? { name }, state?.terminated?.exitCode ?? 0);
  const mayRun: Readonly<Record<StatusList, (old: ContainerStatus) => boolean>> = {
    containerStatuses: (old) => restarts(spec.containers, old),
    initContainerStatuses: (old) => restarts(spec.initContainers ?? [], old),
    ephemeralContainerStatuses: () => false,
  };
  return statusLists.flatMap((name) => {
    const alive = new Set((now[name] ?? []).filter(({ state }) => state?.terminated === undefined).map((one) => one.name));
    return (before[name] ?? []).flatMap((old: ContainerStatus, index) => {
      if (old.state?.terminated === undefined || mayRun[name](old) || !alive.has(old.name)) return [];
      return [forbidden(`status.${name}[${index}].state`, 'may not be transitioned to non-terminated state')];
    });
  });
}
