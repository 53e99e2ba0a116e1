import type { CheckpointFlags, MetricsClientFlags } from '@flotilla/process';

/** The flags as parsed by commander. */
export interface Options extends CheckpointFlags, MetricsClientFlags {
  readonly kubeconfig?: string;
  readonly master?: string;
  readonly grantedSecrets?: boolean;
  readonly lookUpClients?: boolean;
  readonly bindAddress: string;
  readonly clusterDomain: string;
  readonly httpPort: number;
  readonly httpsPort: number;
  readonly healthzPort: number;
  readonly publishAddresses: readonly string[];
  readonly publishedPorts?: string;
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
}
