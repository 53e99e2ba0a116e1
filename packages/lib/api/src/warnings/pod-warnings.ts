import type { ObjectMeta, Pod, PodSpec, PodTemplateSpec } from '../generated/types.js';
import { equalIgnoringEmptyLists } from '../json.js';
import type { Draft } from '../objects.js';
import { adoptedProfiles, appArmorContainer, appArmorOf, seccompContainer, seccompPod } from '../pods/profile-annotations.js';
import { containersWithPaths } from '../pods/visit-containers.js';
import { dns1123LabelProblems } from '../validation/names.js';
import { repeated } from '../validation/repeated.js';
import { warnOfAddress } from './address-warnings.js';
import { warnOfBytes, warnOfEnv, warnOfResources } from './container-warnings.js';
import { warnOfPorts } from './port-warnings.js';
import { warnOfNodes, warnOfPodAffinity } from './scheduling-warnings.js';
import { warnOfVolumes } from './volume-warnings.js';

/** Deprecated annotations that no longer have any effect. */
const deprecatedAnnotations: readonly (readonly [string, string])[] = [
  ['scheduler.alpha.kubernetes.io/critical-pod', 'non-functional in v1.16+; use the "priorityClassName" field instead'],
  ['security.alpha.kubernetes.io/sysctls', 'non-functional in v1.11+; use the "sysctls" field instead'],
  ['security.alpha.kubernetes.io/unsafe-sysctls', 'non-functional in v1.11+; use the "sysctls" field instead'],
];

/**
 * Returns the warnings for a pod create. Updates get none, because they mostly come from
 * controllers.
 */
export function warningsOfPod({ metadata = {}, spec = {} }: Draft<Pod>): string[] {
  const problems = dns1123LabelProblems(metadata.name ?? '');
  const surprising = "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior";
  return [
    ...(problems.length === 0 ? [] : [`${surprising}; a DNS label is recommended: [${problems.join(' ')}]`]),
    ...warningsOfSpec(metadata, spec, 'metadata.annotations', 'spec'),
    ...warnOfAppArmor(metadata, spec, 'metadata.annotations'),
  ];
}

/**
 * Returns the API warnings for a pod template.
 * @param field the path of the template
 */
export function warningsOfTemplate({ metadata = {}, spec = {} }: Draft<PodTemplateSpec>, field: string): string[] {
  const at = `${field}.metadata.annotations`;
  return [...warningsOfSpec(metadata, spec, at, `${field}.spec`), ...warnOfAppArmor(metadata, spec, at)];
}

function warningsOfSpec(
  { annotations = {} }: Draft<ObjectMeta>,
  spec: Draft<PodSpec>,
  atAnnotations: string,
  at: string,
): string[] {
  const containers = containersWithPaths(spec, at);
  const seconds = spec.terminationGracePeriodSeconds ?? 0;
  const seccomp = (key: string, profile: object | undefined) =>
    profile !== undefined || annotations[key] === undefined
      ? []
      : [`${atAnnotations}[${key}]: non-functional in v1.27+; use the "seccompProfile" field instead`];

  return [
    ...warnOfNodes(spec, at),
    ...deprecatedAnnotations.flatMap(([key, message]) =>
      annotations[key] === undefined ? [] : [`${atAnnotations}[${key}]: ${message}`],
    ),
    ...warnOfVolumes(spec.volumes ?? [], `${at}.volumes`),
    ...warnOfRepeats(spec, at),
    ...warnOfBytes(spec.overhead, `${at}.overhead`),
    ...seccomp(seccompPod, spec.securityContext?.seccompProfile),
    ...containers.flatMap(([container, path]) => [
      ...seccomp(`${seccompContainer}${container.name ?? ''}`, container.securityContext?.seccompProfile),
      ...warnOfResources(container, path),
      ...warnOfEnv(container.env ?? [], `${path}.env`),
    ]),
    ...warnOfPorts(containers),
    ...(seconds < 0
      ? [`${at}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`]
      : []),
    ...warnOfPodAffinity(spec, at),
    ...(spec.dnsConfig?.nameservers ?? []).flatMap((ip, index) => warnOfAddress(ip, `${at}.dnsConfig.nameservers[${index}]`)),
    ...(spec.hostAliases ?? []).flatMap(({ ip = '' }, index) => warnOfAddress(ip, `${at}.hostAliases[${index}].ip`)),
  ];
}

function warnOfRepeats({ hostAliases = [], imagePullSecrets = [] }: Draft<PodSpec>, at: string): string[] {
  const addresses = hostAliases.map(({ ip = '' }) => ip);
  const names = imagePullSecrets.map(({ name = '' }) => name);
  return [
    ...[...repeated(addresses)].map(
      (index) => `${at}.hostAliases[${index}].ip: duplicate ip ${JSON.stringify(addresses[index])}`,
    ),
    ...[...repeated(names)].map(
      (index) => `${at}.imagePullSecrets[${index}].name: duplicate name ${JSON.stringify(names[index])}`,
    ),
    ...names.flatMap((name, index) => (name === '' ? [`${at}.imagePullSecrets[${index}].name: invalid empty name ""`] : [])),
  ];
}

/**
 * Warns of each container's deprecated AppArmor annotation, unless the container sets `appArmorProfile` or
 * the pod-level profile equals the annotation's.
 */
function warnOfAppArmor({ annotations = {} }: Draft<ObjectMeta>, spec: Draft<PodSpec>, at: string): string[] {
  const ofPod = spec.securityContext?.appArmorProfile;
  return containersWithPaths(spec, '').flatMap(([{ name = '', securityContext }]) => {
    const key = `${appArmorContainer}${name}`;
    const annotation = annotations[key];
    const own = securityContext?.appArmorProfile;
    if (annotation === undefined || (own !== undefined && !adoptedProfiles.has(own))) return [];
    if (ofPod !== undefined && equalIgnoringEmptyLists(ofPod, appArmorOf(annotation))) return [];
    return [`${at}[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`];
  });
}
