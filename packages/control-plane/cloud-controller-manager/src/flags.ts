import { splitCidrs } from '@flotilla/base';
import { type CloudController, type CloudSettings, cloudControllers } from '@flotilla/cloud-provider';
import type { ElectedDaemonFlags } from '@flotilla/controller-kit/daemon';
import {
  addDelegatedAccessFlags,
  addLeaderElectionFlags,
  addServingFlags,
  booleanFlag,
  ConfigError,
  controlPlaneFlagRules,
  durationFlag,
  type FlagTable,
  ignoredFlags,
  listFlag,
  rejectedFlags,
} from '@flotilla/process';

/** The parsed flags of the cloud-controller-manager. Durations are in milliseconds. */
export interface Flags extends ElectedDaemonFlags {
  readonly cloudProvider: string;
  readonly cloudConfig?: string;
  readonly controllers: readonly string[];
  readonly loadBalancerAddresses: readonly string[];
  readonly announceAddresses: boolean;
  readonly announceInterface?: string;
  readonly allocateNodeCidrs: boolean;
  readonly configureCloudRoutes: boolean;
  readonly clusterCidr?: string;
  readonly nodeMonitorPeriod: number;
  readonly nodeStatusUpdateFrequency: number;
  readonly routeReconciliationPeriod: number;
}

/**
 * Registers the cloud-controller-manager's flags.
 * @param lease `namespace/name` of the leader election Lease
 */
export function addFlags(command: Parameters<typeof booleanFlag>[0], lease: string): void {
  command
    .option('--kubeconfig <file>', 'kubeconfig with the API server address and credentials')
    .option('--master <url>', "the API server's URL; overrides the one in the kubeconfig")
    .option('--cloud-provider <name>', 'the provider; only local is built in', 'local')
    .option('--cloud-config <file>', "the local provider's inventory of instances; edits apply without a restart");
  listFlag(command, 'controllers', "controllers to run: '*' enables the default ones, 'NAME' enables one, '-NAME' disables one", [
    '*',
  ]);
  listFlag(command, 'load-balancer-addresses', 'the pool for LoadBalancer Services: IP, FIRST-LAST or CIDR');
  booleanFlag(
    command,
    'announce-addresses',
    "announce assigned addresses by ARP from the leader's host, which must run a proxy",
    false,
  );
  command.option(
    '--announce-interface <name>',
    'interface for the announced addresses (default: the interface whose subnet contains them)',
  );
  booleanFlag(
    command,
    'allocate-node-cidrs',
    'nodes have pod CIDRs, which the controller manager allocates; enables routes',
    false,
  );
  booleanFlag(command, 'configure-cloud-routes', "with --allocate-node-cidrs, route each pod CIDR from the leader's host", true);
  command.option('--cluster-cidr <cidr>', 'pod CIDR of the cluster');
  durationFlag(command, 'node-monitor-period', 'how often the instance of a node that is not Ready is checked', '5s');
  durationFlag(command, 'node-status-update-frequency', "how often nodes' addresses are updated", '5m0s');
  durationFlag(command, 'route-reconciliation-period', 'how often routes are checked', '10s');
  addServingFlags(command, 10_258);
  addDelegatedAccessFlags(command);
  addLeaderElectionFlags(command, lease);
}

/** The flags of Kubernetes' cloud-controller-manager that this one does not implement. */
export const flagTable: FlagTable = [
  ...controlPlaneFlagRules,
  ignoredFlags('the local provider neither names nor tags resources', 'cluster-name allow-untagged-cloud'),
  ignoredFlags('each controller has one worker', 'concurrent-service-syncs=1 concurrent-node-syncs=1'),
  ignoredFlags('controllers start together, and informers never resync', 'controller-start-interval=0s min-resync-period'),
  ignoredFlags(
    'the controller manager allocates pod CIDRs and handles volumes',
    'cidr-allocator-type external-cloud-volume-plugin',
  ),
  ignoredFlags(
    'the local provider has no webhooks',
    `webhooks webhook-bind-address webhook-secure-port=0 webhook-cert-dir webhook-tls-cert-file webhook-tls-private-key-file
     webhook-disable-http2-serving webhook-tls-cipher-suites webhook-tls-min-version webhook-tls-sni-cert-key`,
  ),
  rejectedFlags(
    "all controllers use the kubeconfig's credentials; bind the role of manifests/rbac.yaml to its user",
    'use-service-account-credentials=false',
  ),
  rejectedFlags(
    'there is no leader migration; stop the old controller before starting this one',
    'enable-leader-migration=false leader-migration-config',
  ),
];

/**
 * Returns the controllers that `--controllers` enables. As in Kubernetes, the first entry that names a
 * controller decides.
 * @throws ConfigError for an unknown controller
 */
export function selectControllers(entries: readonly string[]): readonly CloudController[] {
  const names = ({ names: own }: CloudController, entry: string) => own.includes(entry.replace(/^-/, ''));
  const unknown = entries.find((entry) => entry !== '*' && !cloudControllers.some((one) => names(one, entry)));
  if (unknown !== undefined)
    throw new ConfigError(
      `--controllers: unknown controller "${unknown}"; want ${cloudControllers.map((one) => one.names[0]).join(', ')}`,
    );
  return cloudControllers.filter((one) => {
    const entry = entries.find((candidate) => names(one, candidate));
    return entry === undefined ? entries.includes('*') : !entry.startsWith('-');
  });
}

/** @throws ConfigError */
export function settingsOf(flags: Flags): CloudSettings {
  if (flags.cloudProvider !== 'local')
    throw new ConfigError(
      `--cloud-provider: "${flags.cloudProvider}" is not built in; use local, or run that cloud's own controller manager`,
    );
  if (flags.announceInterface !== undefined && !flags.announceAddresses)
    throw new ConfigError('--announce-interface requires --announce-addresses');
  const hasRoutes = flags.allocateNodeCidrs && flags.configureCloudRoutes;
  try {
    if (hasRoutes) splitCidrs(flags.clusterCidr ?? '');
  } catch {
    throw new ConfigError('--configure-cloud-routes requires --cluster-cidr with one CIDR, or one per IP family');
  }
  return {
    clusterCidr: hasRoutes ? flags.clusterCidr : undefined,
    nodeMonitorPeriodMs: flags.nodeMonitorPeriod,
    nodeStatusUpdateMs: flags.nodeStatusUpdateFrequency,
    routeReconciliationMs: flags.routeReconciliationPeriod,
  };
}
