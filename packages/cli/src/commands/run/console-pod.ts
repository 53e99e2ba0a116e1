import {
  type Affinity,
  backupAnnotations,
  type ComposePod,
  type Container,
  composeNames,
  consoleNames,
  type Pod,
} from '@flotilla/api';
import { chooseContainer, noSuchContainer } from '../logs/choose-pod.ts';
import type { Release } from './running-release.ts';

const { preHook, postHook, hookContainer, hookTimeout, hookPause } = backupAnnotations;
/** These address the workload's server, which a console does not run. */
const serverAnnotations: readonly string[] = [preHook, postHook, hookContainer, hookTimeout, hookPause, 'prometheus.io/scrape'];

export interface ConsoleRequest {
  readonly command: readonly string[];
  readonly container: string | undefined;
  readonly usesEntrypoint: boolean;
  readonly isTerminal: boolean;
}

/**
 * Builds the pod of `flotilla run`: one of the workload's containers with its init containers, without what makes it a replica.
 * @throws ConfigError if there is no such container
 */
export function consolePodOf(release: Release, request: ConsoleRequest): Pod {
  const { metadata = {}, spec: given = { containers: [] } } = release.template;
  const name = request.container ?? chooseContainer({ metadata, spec: given });
  const container = given.containers.find((one) => one.name === name);
  if (container === undefined) throw noSuchContainer(name, given.containers);

  // With the workload's hostname, that name would lead to the console. With its priority, the console could evict other pods.
  const { hostname, hostnameOverride, subdomain, setHostnameAsFQDN, priorityClassName, priority, preemptionPolicy, ...rest } =
    given;
  const { topologySpreadConstraints, activeDeadlineSeconds, ...spec } = rest;
  const { 'pod-template-hash': _, ...labels } = metadata.labels ?? {};
  const compose = metadata.annotations?.[composeNames.podAnnotation];
  const isCommandEntrypoint = compose !== undefined && metadata.annotations?.[consoleNames.noEntrypointAnnotation] === undefined;

  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      namespace: release.namespace,
      generateName: `${release.name}-run-`,
      labels: {
        ...labels,
        // By this label, `deploy` knows which release the pod runs when it asks whether a new one has written to a volume.
        ...(release.hash !== undefined && { 'controller-revision-hash': release.hash }),
        [consoleNames.label]: container.name,
      },
      annotations: {
        ...Object.fromEntries(Object.entries(metadata.annotations ?? {}).filter(([key]) => !serverAnnotations.includes(key))),
        ...(compose !== undefined && { [composeNames.podAnnotation]: composeWithoutServing(compose) }),
      },
    },
    spec: {
      ...spec,
      restartPolicy: 'Never',
      affinity: affinityOf(release),
      // A console is how the owner deletes data from a full disk.
      tolerations: [
        ...(given.tolerations ?? []),
        { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
      ],
      // Nothing sets this condition, so a controller that does not know consoles sees an unready pod.
      readinessGates: [{ conditionType: consoleNames.label }],
      // As PID 1, a command without signal handlers would ignore Ctrl-C and the pod's deletion.
      ...(given.hostPID !== true && { shareProcessNamespace: true }),
      initContainers: (given.initContainers ?? []).map(({ ports, ...init }) => init),
      containers: [consoleContainer(container, request, isCommandEntrypoint)],
    },
  };
}

/** What s6-overlay exits with if it is not PID 1. */
const notPid1ExitCode = 100;

/** Advice for a console whose entrypoint may have refused to run. */
export function entrypointHint({ spec }: Pod, exitCode: number): string | undefined {
  if (exitCode !== notPid1ExitCode || spec.shareProcessNamespace !== true || spec.containers[0]?.args === undefined)
    return undefined;
  return "If the image's entrypoint must be PID 1, as that of s6-overlay must, pass --no-entrypoint.";
}

function consoleContainer(container: Container, request: ConsoleRequest, isCommandEntrypoint: boolean): Container {
  const { command, args, ports, lifecycle, livenessProbe, readinessProbe, startupProbe, ...rest } = container;
  const { restartPolicy, restartPolicyRules, ...kept } = rest;
  // The kubelet would replace $(NAME), and turns $$ into $.
  const words = request.command.map((word) => word.replaceAll('$', () => '$$'));

  // A Compose file's `entrypoint` becomes `command`, and stays. In a manifest, `command` is usually the server itself.
  const keepsEntrypoint = request.usesEntrypoint && (isCommandEntrypoint || command === undefined);
  const program = keepsEntrypoint ? { ...(command && { command }), args: words } : { command: words };
  return { ...kept, ...program, stdin: true, stdinOnce: true, tty: request.isTerminal };
}

/** The service's names must lead to its real pods, and a console has no health check. */
function composeWithoutServing(annotation: string): string {
  const { names, healthyWithinSeconds, ...rest }: ComposePod = JSON.parse(annotation);
  return JSON.stringify(rest);
}

/** A claim may be usable on one node at a time, so a console with one joins the workload's pod. */
function affinityOf({ template: { spec }, nodeName }: Release): Affinity {
  const { podAntiAffinity, ...affinity } = spec?.affinity ?? {};
  if (nodeName === undefined || !spec?.volumes?.some((volume) => volume.persistentVolumeClaim !== undefined)) return affinity;

  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [nodeName] }] }] as const;
  return { ...affinity, nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
}
