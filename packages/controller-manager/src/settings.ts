import type { AutoscalingSettings } from './controllers/horizontal-pod-autoscaler/settings.js';
import type { NodeEvictionSettings } from './controllers/node-lifecycle/settings.js';

/** With what certificate requests are signed. */
export interface SigningSettings {
  readonly certFile: string;
  readonly keyFile: string;
  /** For how long a certificate is valid, at most. */
  readonly durationMs: number;
}

/** What the flags of the controller manager come to; times in milliseconds. */
export interface ManagerSettings {
  readonly clusterCidrs: readonly string[];
  readonly nodeCidrMaskSize: number;
  readonly allocateNodeCidrs: boolean;
  /** Names of the controllers that `--controllers` leaves off. */
  readonly disabledControllers?: ReadonlySet<string>;
  readonly nodeMonitorPeriodMs: number;
  readonly nodeMonitorGracePeriodMs: number;
  /** Undefined: as in Kubernetes. */
  readonly nodeStartupGracePeriodMs?: number;
  /** Undefined: as in Kubernetes. */
  readonly nodeEviction?: NodeEvictionSettings;
  readonly terminatedPodsMax: number;
  /** PEM text that `kube-root-ca.crt` shows in every namespace. */
  readonly rootCa: string | undefined;
  /** PEM text of the key that signs tokens for Secrets; undefined: they get none. */
  readonly serviceAccountKey?: string | undefined;
  /** Where Services of type LoadBalancer can be served; none: somebody else sees to them. */
  readonly loadBalancerAddresses?: readonly string[];
  /** Undefined: as in Kubernetes. */
  readonly autoscaling?: AutoscalingSettings;
  /** Hosts for which no kubelet serving certificate is approved automatically. */
  readonly reservedServingHosts?: readonly string[];
  /** Undefined: nothing is signed. */
  readonly signing: SigningSettings | undefined;
}
