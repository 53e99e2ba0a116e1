import { type Container, composeFileNames, composeLimitsOf, composeNames, type Pod, parseComposePod } from '@flotilla/api';
import { eventsOf } from '../view.ts';
import { nodeShortageFix } from './start-advice.ts';
import type { Cause, Subject } from './subject.ts';

/** How long the startup probe of a Compose pod's container may fail. Undefined if the pod does not say. */
export function healthyWithinSeconds({ metadata }: Pod, { startupProbe }: Container): number | undefined {
  try {
    return startupProbe && parseComposePod(metadata.annotations)?.healthyWithinSeconds;
  } catch {
    return undefined; // The kubelet reports a malformed annotation in the container's status.
  }
}

/** How messages refer to the pod's service. */
export function composeServiceText({ metadata }: Pod): string {
  const name = metadata.labels?.[composeNames.serviceLabel];
  return `${name === undefined ? 'its service' : `the service "${name}"`} in the Compose file`;
}

/** @param message of a container that could not be created */
export function failedFill({ pod, title }: Subject, message: string): Cause | undefined {
  const [, path, error = ''] = /^failed to fill the volume at (.*?) from the image: (.*)/s.exec(message) ?? [];
  if (path === undefined) return undefined;
  const isFull = /\b(ENOSPC|EDQUOT)\b/.test(error);
  return {
    reason: 'VolumeNotFilled',
    cause: `${title} cannot start, because the image's files at ${path} cannot be copied into its empty volume`,
    evidence: [error],
    fix: isFull
      ? `Enlarge the volume, or free disk space on node ${pod.spec.nodeName}. The copy is then repeated.`
      : (nodeShortageFix(pod, error) ??
        `Make the volume writable for its node, or set "nocopy: true" under "volume" in that mount of ${composeServiceText(pod)}.`),
  };
}

/** The service's own limits. A program that reaches one rarely says which. */
export function limitsEvidence({ metadata }: Pod): string | undefined {
  const { pids, ulimits = {} } = composeLimitsOf(metadata.annotations);
  const limits = [
    ...(pids === undefined ? [] : [`pids_limit ${pids}`]),
    ...Object.entries(ulimits).flatMap(([name, [soft]]) => (soft < 0 ? [] : `ulimits.${name} ${soft}`)),
  ];
  return limits.length === 0
    ? undefined
    : `If it has run out of a resource, raise its limits in the Compose file: ${limits.join(', ')}.`;
}

export function clampedLimits({ view, pod, title }: Subject): Cause | undefined {
  const messages = eventsOf(view, pod).flatMap(({ reason, message }) => (reason === composeNames.clampedReason && message) || []);
  if (messages.length === 0) return undefined;
  return {
    reason: composeNames.clampedReason,
    isNormal: true,
    cause: `${title} runs with other limits than it asks for`,
    evidence: [...new Set(messages)],
    fix: `If it works, nothing is needed. Otherwise raise the limit on node ${pod.spec.nodeName}, or change ${composeServiceText(pod)}.`,
  };
}

export function unsharedFile({ view, pod, title }: Subject): Cause | undefined {
  const { elsewhereReason: reason } = composeFileNames;
  const event = eventsOf(view, pod).find((one) => one.reason === reason);
  if (event === undefined) return undefined;
  return {
    reason,
    cause: `${title} has an outdated copy of a mounted file, and no node has both that file and its other data`,
    evidence: [event.message],
    fix: `Before its pod is replaced, mount a file of its own in ${composeServiceText(pod)}, and release again.`,
  };
}
