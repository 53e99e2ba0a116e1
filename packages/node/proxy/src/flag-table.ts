import {
  type ComponentConfig,
  clientConnectionFields,
  componentFlagRules,
  type FlagTable,
  ignoredFlags,
  rejectedFlags,
} from '@flotilla/process';

/** The flags of kube-proxy that the proxy does not implement. */
export const flagTable: FlagTable = [
  ...componentFlagRules,
  rejectedFlags('the proxy always needs its privileges; run it without an init step', 'init-only=false'),
  rejectedFlags('the configuration cannot be written to a file; see --help for the defaults', 'write-config-to'),
  ignoredFlags('a port that cannot be bound is always fatal', 'bind-address-hard-fail'),
  ignoredFlags('the node is identified by its name', 'boot-id-file machine-id-file'),
  ignoredFlags('set OOMScoreAdjust in the systemd unit', 'oom-score-adj'),
  ignoredFlags(
    'the TCP timeouts are fixed; set other conntrack limits with sysctl',
    `conntrack-tcp-be-liberal=false conntrack-tcp-timeout-close-wait
     conntrack-tcp-timeout-established conntrack-udp-timeout conntrack-udp-timeout-stream`,
  ),
  ignoredFlags(
    'traffic to a Service is masqueraded if it comes from outside --cluster-cidr',
    'masquerade-all=false iptables-masquerade-bit detect-local-mode=ClusterCIDR pod-bridge-interface pod-interface-name-prefix',
  ),
  ignoredFlags(
    'rules are written on every change, and checked at a fixed interval',
    'config-sync-period iptables-min-sync-period iptables-sync-period ipvs-min-sync-period ipvs-sync-period',
  ),
  ignoredFlags(
    'IPVS is not used',
    'ipvs-exclude-cidrs ipvs-scheduler ipvs-strict-arp=false ipvs-tcp-timeout ipvs-tcpfin-timeout ipvs-udp-timeout',
  ),
];

const windows = { ignored: 'this is a Linux node' };

export const componentConfig: ComponentConfig = {
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  fields: {
    ...clientConnectionFields,
    bindAddress: { ignored: "the node's addresses are read from its Node object" },
    bindAddressHardFail: 'bind-address-hard-fail',
    clusterCIDR: 'cluster-cidr',
    configSyncPeriod: 'config-sync-period',
    'conntrack.maxPerCore': 'conntrack-max-per-core',
    'conntrack.min': 'conntrack-min',
    'conntrack.tcpBeLiberal': 'conntrack-tcp-be-liberal',
    'conntrack.tcpCloseWaitTimeout': 'conntrack-tcp-timeout-close-wait',
    'conntrack.tcpEstablishedTimeout': 'conntrack-tcp-timeout-established',
    'conntrack.udpStreamTimeout': 'conntrack-udp-timeout-stream',
    'conntrack.udpTimeout': 'conntrack-udp-timeout',
    'detectLocal.bridgeInterface': 'pod-bridge-interface',
    'detectLocal.interfaceNamePrefix': 'pod-interface-name-prefix',
    detectLocalMode: 'detect-local-mode',
    enableProfiling: 'profiling',
    featureGates: 'feature-gates',
    healthzBindAddress: 'healthz-bind-address',
    hostnameOverride: 'hostname-override',
    'iptables.localhostNodePorts': 'iptables-localhost-nodeports',
    'iptables.masqueradeAll': 'masquerade-all',
    'iptables.masqueradeBit': 'iptables-masquerade-bit',
    'iptables.minSyncPeriod': 'iptables-min-sync-period',
    'iptables.syncPeriod': 'iptables-sync-period',
    ipvs: { ignored: 'IPVS is not used' },
    'logging.flushFrequency': 'log-flush-frequency',
    'logging.format': 'logging-format',
    'logging.options': { ignored: 'logs are written unbuffered to standard output' },
    'logging.verbosity': 'v',
    'logging.vmodule': 'vmodule',
    metricsBindAddress: 'metrics-bind-address',
    mode: 'proxy-mode',
    nftables: { ignored: 'masquerading and sync periods are fixed' },
    nodePortAddresses: 'nodeport-addresses',
    oomScoreAdj: 'oom-score-adj',
    portRange: { ignored: 'node ports are allocated by the API server' },
    showHiddenMetricsForVersion: 'show-hidden-metrics-for-version',
    windowsRunAsService: windows,
    winkernel: windows,
  },
};
