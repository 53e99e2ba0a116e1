import type { CheckpointFlags } from '@flotilla/process';

/** The flags as parsed by commander. */
export interface KubeletFlags extends CheckpointFlags {
  readonly config?: string;
  readonly configDir?: string;
  readonly kubeconfig?: string;
  readonly bootstrapKubeconfig?: string;
  readonly certDir?: string;
  readonly master?: string;
  readonly hostnameOverride?: string;
  readonly nodeIp?: string;
  readonly nodeExternalIp?: string;
  readonly cloudProvider?: string;
  readonly providerId?: string;
  readonly address?: string;
  readonly port: number;
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
  readonly clientCaFile?: string;
  readonly rootDir: string;
  readonly containerRuntimeEndpoint: string;
  readonly cgroupRoot: string;
  readonly podInfraContainerImage: string;
  readonly nodeLabels: readonly string[];
  readonly registerWithTaints: readonly string[];
  readonly maxPods: number;
  readonly nodeStatusUpdateFrequency: number;
  readonly imageCatalog?: string;
  readonly podNetwork: string;
  readonly clusterDns: readonly string[];
  readonly clusterDomain: string;
  readonly sharedMachine?: boolean;
  readonly defaultReservedMemory?: string;
  readonly privateHostPaths?: readonly string[];
  readonly sharedHostPaths?: readonly string[];
  readonly imageDir?: string;
  readonly imageProxy?: string;
  readonly routedLoopbackCidr?: string;
  readonly registries?: string;
  readonly imageCredentialProviderConfig?: string;
  readonly imageCredentialProviderBinDir?: string;
  readonly resolvConf: string;
  readonly podLogsDir?: string;
  readonly podManifestPath?: string;
  readonly evictionHard: readonly string[];
  readonly endedLogsMaxAge?: number;
  readonly endedLogsMaxMib?: number;
}
