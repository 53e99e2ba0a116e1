import type { CheckpointFlags } from '@flotilla/process';

/** The flags as parsed by commander. */
export interface Options extends CheckpointFlags {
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
  readonly tlsCertFile?: string;
  readonly tlsPrivateKeyFile?: string;
}
