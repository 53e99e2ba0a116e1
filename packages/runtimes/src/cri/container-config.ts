import { join, relative } from 'node:path';
import type { Encodable } from '@flotilla/grpc';
import type { ContainerConfig, ContainerResources, Mount, SecurityProfile } from '../runtime.js';
import { annotations, labels } from './labels.js';
import type { containerConfig } from './protocol/container-messages.js';
import type { linuxResources } from './protocol/shared-messages.js';
import { type CriSandboxConfig, userOf } from './sandbox-config.js';

/** Whom an image names as its user. */
export interface ImageUser {
  readonly uid: number | undefined;
  readonly username: string;
}

/** The parts of `/proc` and `/sys` that say too much, and those that only the host may change: Kubernetes' lists. */
const maskedPaths = [
  ...['asound', 'acpi', 'kcore', 'keys', 'latency_stats', 'timer_list', 'timer_stats', 'sched_debug', 'scsi'].map(
    (name) => `/proc/${name}`,
  ),
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
const readonlyPaths = ['bus', 'fs', 'irq', 'sys', 'sysrq-trigger'].map((name) => `/proc/${name}`);

/** What CRI is told of a container. */
export function criContainerConfig(
  config: ContainerConfig,
  sandboxId: string,
  sandbox: CriSandboxConfig,
  imageUser: ImageUser,
  seccompDir: string,
): Encodable<typeof containerConfig> {
  const { name, attempt, image, security, resources } = config;
  const podLabels = sandbox.labels ?? {};
  const runAsUser = security.runAsUser ?? imageUser.uid;
  const namespaces = sandbox.linux?.securityContext?.namespaceOptions;
  const joins = config.targetId !== undefined && namespaces?.pid === 'CONTAINER';
  return {
    metadata: { name, attempt },
    image: { image: image.image, userSpecifiedImage: image.image },
    command: config.command,
    args: config.args,
    workingDir: config.workingDir,
    envs: config.envs.map((entry) => ({ key: entry.name, value: entry.value })),
    mounts: config.mounts.filter(({ isDevice }) => isDevice !== true).map(criMount),
    devices: config.mounts
      .filter(({ isDevice }) => isDevice === true)
      .map(({ hostPath, containerPath, readOnly }) => ({ hostPath, containerPath, permissions: readOnly ? 'r' : 'mrw' })),
    labels: {
      ...Object.fromEntries(
        [labels.podName, labels.podNamespace, labels.podUid, labels.node].map((label) => [label, podLabels[label] ?? '']),
      ),
      [labels.containerName]: name,
    },
    annotations: {
      [annotations.hash]: config.specHash,
      [annotations.restartCount]: String(attempt),
      [annotations.sandboxId]: sandboxId,
      ...(config.tty && { [annotations.tty]: 'true' }),
    },
    logPath: relative(sandbox.logDirectory ?? '/', config.logPath),
    stdin: config.stdin,
    stdinOnce: config.stdinOnce,
    tty: config.tty,
    linux: {
      resources: criResources(resources),
      securityContext: {
        capabilities: { addCapabilities: security.addCapabilities, dropCapabilities: security.dropCapabilities },
        privileged: security.privileged,
        namespaceOptions: joins ? { ...namespaces, pid: 'TARGET', targetId: config.targetId } : namespaces,
        ...userOf({ runAsUser, runAsGroup: security.runAsGroup }),
        runAsUsername: runAsUser === undefined ? imageUser.username : '',
        readonlyRootfs: security.readOnlyRootFilesystem,
        supplementalGroups: security.supplementalGroups,
        noNewPrivs: security.noNewPrivileges,
        maskedPaths: security.unmaskedProc ? [] : maskedPaths,
        readonlyPaths: security.unmaskedProc ? [] : readonlyPaths,
        seccomp: criProfile(security.seccomp, seccompDir),
        ...(security.appArmor !== undefined && { apparmor: criProfile(security.appArmor, '') }),
      },
    },
  };
}

const cpuPeriodMicros = 100_000;

/** Kubernetes' conversions: thousandths of a core become shares of 1024 a core, and microseconds in each period. */
export function criResources({
  memoryBytes,
  cpuMillis,
  cpuRequestMillis = 0,
  oomScoreAdj,
}: ContainerResources): Encodable<typeof linuxResources> {
  return {
    cpuShares: Math.min(262_144, Math.max(2, Math.floor((cpuRequestMillis * 1_024) / 1_000))),
    ...(cpuMillis !== undefined && {
      cpuPeriod: cpuPeriodMicros,
      cpuQuota: Math.max(1_000, Math.floor((cpuMillis * cpuPeriodMicros) / 1_000)),
    }),
    memoryLimitInBytes: memoryBytes,
    oomScoreAdj,
  };
}

function criMount({ hostPath, containerPath, readOnly, propagation }: Mount) {
  const modes = {
    HostToContainer: 'PROPAGATION_HOST_TO_CONTAINER',
    Bidirectional: 'PROPAGATION_BIDIRECTIONAL',
    None: 'PROPAGATION_PRIVATE',
  } as const;
  return { hostPath, containerPath, readonly: readOnly, propagation: modes[propagation ?? 'None'] };
}

function criProfile({ type, localhost }: SecurityProfile, dir: string) {
  return { profileType: type, localhostRef: type === 'Localhost' ? join(dir, localhost) : '' };
}
