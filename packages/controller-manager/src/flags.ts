import { errorMessage, ipv4Range, prefixOf } from '@flotilla/base';
import type { ElectedDaemonFlags } from '@flotilla/controller-kit/daemon';
import {
  addDelegatedAccessFlags,
  addLeaderElectionFlags,
  addServingFlags,
  booleanFlag,
  ConfigError,
  durationFlag,
  hasCloudController,
  integerFlag,
  listFlag,
} from '@flotilla/process';
import type { ManagerSettings } from './settings.js';

type Command = Parameters<typeof booleanFlag>[0];

/** The flags as they are parsed; durations are milliseconds. */
export interface Flags extends ElectedDaemonFlags {
  readonly useServiceAccountCredentials: boolean;
  readonly nodeCidrMaskSizeIpv4?: number;
  readonly controllers: readonly string[];
  readonly clusterCidr: readonly string[];
  readonly nodeCidrMaskSize: number;
  readonly loadBalancerAddresses: readonly string[];
  readonly cloudProvider: string;
  readonly allocateNodeCidrs: boolean;
  readonly nodeMonitorPeriod: number;
  readonly nodeMonitorGracePeriod: number;
  readonly terminatedPodGcThreshold: number;
  readonly rootCaFile?: string;
  readonly clusterSigningCertFile?: string;
  readonly clusterSigningKeyFile?: string;
  readonly clusterSigningDuration: number;
  readonly serviceAccountPrivateKeyFile?: string;
  readonly horizontalPodAutoscalerSyncPeriod: number;
  readonly horizontalPodAutoscalerDownscaleStabilization: number;
  readonly horizontalPodAutoscalerTolerance: string;
  readonly horizontalPodAutoscalerCpuInitializationPeriod: number;
  readonly horizontalPodAutoscalerInitialReadinessDelay: number;
}

/**
 * Named as those of kube-controller-manager.
 * @param lease `namespace/name` of the Lease that candidates share
 */
export function addFlags(command: Command, lease: string): void {
  command
    .option('--kubeconfig <file>', 'how to reach the API servers, and as whom')
    .option('--master <url>', "the API server's URL; overrides the one in the kubeconfig")
    .option('--root-ca-file <file>', "CA published in every namespace's kube-root-ca.crt")
    .option('--cluster-signing-cert-file <file>', 'CA that signs certificate requests')
    .option('--cluster-signing-key-file <file>', 'its key')
    .option('--service-account-private-key-file <file>', 'key that signs service account tokens');
  addServingFlags(command, 10_257);
  addDelegatedAccessFlags(command);
  booleanFlag(command, 'use-service-account-credentials', 'each controller writes as its own service account', false);
  addLeaderElectionFlags(command, lease);
  listFlag(command, 'controllers', "which to run: '*' all, 'name' this one, '-name' not this one", ['*']);
  listFlag(command, 'cluster-cidr', 'network that pod addresses are taken from');
  integerFlag(command, 'node-cidr-mask-size', "prefix length of a node's part of it", 24, { min: 1, max: 32 });
  integerFlag(command, 'node-cidr-mask-size-ipv4', 'the same, and takes precedence unless 0', 0, { min: 0, max: 32 });
  listFlag(command, 'load-balancer-addresses', 'where Services of type LoadBalancer are served (default: a cloud sees to it)');
  command.option('--cloud-provider <name>', "external: Services of type LoadBalancer are a cloud's matter alone", '');
  booleanFlag(command, 'allocate-node-cidrs', 'give every node a part of --cluster-cidr', false);
  durationFlag(command, 'cluster-signing-duration', 'how long a certificate that is signed is valid, at most', '8760h');
  durationFlag(command, 'node-monitor-period', 'how often a silent node is looked at again', '5s');
  durationFlag(command, 'node-monitor-grace-period', 'a node silent for so long is not ready', '40s');
  const autoscaler = 'horizontal-pod-autoscaler';
  durationFlag(command, `${autoscaler}-sync-period`, 'how often autoscalers look at their metrics', '15s');
  durationFlag(command, `${autoscaler}-downscale-stabilization`, 'for how long fewer pods must have been enough', '5m0s');
  command.option(`--${autoscaler}-tolerance <share>`, 'how far off its target a metric may be without a change', '0.1');
  durationFlag(command, `${autoscaler}-cpu-initialization-period`, 'for how long starting may take CPU', '5m0s');
  durationFlag(command, `${autoscaler}-initial-readiness-delay`, 'how soon after its start a pod can be ready', '30s');
  integerFlag(command, 'terminated-pod-gc-threshold', 'how many ended pods may stay; 0 any number', 12_500, { min: 0 });
}

/** @throws ConfigError */
export function settingsOf(
  flags: Flags,
  { rootCa, serviceAccountKey }: Pick<ManagerSettings, 'rootCa' | 'serviceAccountKey'>,
): ManagerSettings {
  if (flags.allocateNodeCidrs && flags.clusterCidr.length === 0) {
    throw new ConfigError('--allocate-node-cidrs needs --cluster-cidr');
  }
  const nodeCidrMaskSize = flags.nodeCidrMaskSizeIpv4 || flags.nodeCidrMaskSize;
  for (const cidr of flags.clusterCidr.filter((text) => !text.includes(':'))) {
    try {
      if (prefixOf(ipv4Range(cidr)) > nodeCidrMaskSize) throw new RangeError(`"${cidr}" is smaller than --node-cidr-mask-size`);
    } catch (error) {
      throw new ConfigError(`--cluster-cidr: ${errorMessage(error)}`);
    }
  }
  return {
    clusterCidrs: flags.clusterCidr,
    nodeCidrMaskSize,
    loadBalancerAddresses: hasCloudController(flags.cloudProvider) ? [] : flags.loadBalancerAddresses,
    allocateNodeCidrs: flags.allocateNodeCidrs,
    nodeMonitorPeriodMs: flags.nodeMonitorPeriod,
    nodeMonitorGracePeriodMs: flags.nodeMonitorGracePeriod,
    terminatedPodsMax: flags.terminatedPodGcThreshold,
    rootCa,
    serviceAccountKey,
    autoscaling: autoscalingOf(flags),
    signing: signingOf(flags),
  };
}

function autoscalingOf(flags: Flags): ManagerSettings['autoscaling'] & object {
  const tolerance = Number(flags.horizontalPodAutoscalerTolerance || Number.NaN);
  if (!(tolerance >= 0)) {
    const given = flags.horizontalPodAutoscalerTolerance;
    throw new ConfigError(`--horizontal-pod-autoscaler-tolerance: "${given}" is no number of 0 or more`);
  }
  return {
    syncPeriodMs: flags.horizontalPodAutoscalerSyncPeriod,
    downscaleStabilizationMs: flags.horizontalPodAutoscalerDownscaleStabilization,
    tolerance,
    cpuInitializationMs: flags.horizontalPodAutoscalerCpuInitializationPeriod,
    initialReadinessDelayMs: flags.horizontalPodAutoscalerInitialReadinessDelay,
  };
}

function signingOf(flags: Flags): ManagerSettings['signing'] {
  const { clusterSigningCertFile: certFile, clusterSigningKeyFile: keyFile, clusterSigningDuration: durationMs } = flags;
  if (certFile === undefined && keyFile === undefined) return undefined;
  if (certFile === undefined) throw new ConfigError('--cluster-signing-key-file needs --cluster-signing-cert-file');
  if (keyFile === undefined) throw new ConfigError('--cluster-signing-cert-file needs --cluster-signing-key-file');
  return { certFile, keyFile, durationMs };
}
