import { componentFlagRules, type FlagTable, ignoredFlags, rejectedFlags } from '@flotilla/process';

/** The flags of Kubernetes' kubelet that this one does not implement. */
export const flagTable: FlagTable = [
  ...componentFlagRules,
  rejectedFlags('static pods are read from --pod-manifest-path only', 'manifest-url manifest-url-header'),
  rejectedFlags('the kubelet always runs as a daemon', 'runonce=false'),
  rejectedFlags('the node is always registered', 'register-node=true'),
  rejectedFlags('images and containers use the same runtime; remove the flag', 'image-service-endpoint'),
  ignoredFlags(
    'only health checks are served anonymously; everything else is authorized by the API server',
    'anonymous-auth=false authorization-mode=Webhook read-only-port=0',
  ),
  ignoredFlags('health checks are served on --port', 'healthz-bind-address healthz-port=0'),
  ignoredFlags('streams have no idle timeout', 'streaming-connection-idle-timeout=0|0s'),
  ignoredFlags("the container runtime's own cgroup driver is used", 'cgroup-driver'),
  ignoredFlags(
    'the cgroup layout is fixed, and reservations limit only pods',
    `cgroups-per-qos=true kube-reserved-cgroup kubelet-cgroups runtime-cgroups system-cgroups
     system-reserved-cgroup qos-reserved experimental-allocatable-ignore-eviction=false kernel-memcg-notification=false`,
  ),
  ignoredFlags(
    'there is no CPU, memory or topology manager',
    `cpu-manager-policy=none cpu-manager-policy-options cpu-manager-reconcile-period reserved-cpus memory-manager-policy=None
     reserved-memory topology-manager-policy=none topology-manager-policy-options topology-manager-scope`,
  ),
  ignoredFlags('the kubelet starts with swap and with cgroup v1', 'fail-swap-on=false fail-cgroupv1=false'),
  ignoredFlags('kernel tunables are neither checked nor changed', 'protect-kernel-defaults'),
  ignoredFlags('set OOMScoreAdjust and LimitNOFILE in the systemd unit', 'oom-score-adj max-open-files'),
  ignoredFlags('a second kubelet fails to bind --port', 'lock-file exit-on-lock-contention=false'),
  ignoredFlags(
    'the pod network is set up from the Node object',
    'pod-cidr hairpin-mode=hairpin-veth make-iptables-util-chains=false network-plugin',
  ),
  ignoredFlags(
    'the runtime is chosen with --container-runtime-endpoint',
    'container-runtime=remote containerd containerd-namespace',
  ),
  ignoredFlags('the controller manager always attaches volumes', 'enable-controller-attach-detach=true'),
  ignoredFlags(
    'FlexVolume drivers and external mounters are not supported; use CSI',
    'volume-plugin-dir experimental-mounter-path',
  ),
  ignoredFlags(
    'this limit or interval is fixed',
    `event-burst event-qps registry-burst registry-qps runtime-request-timeout=2m|2m0s http-check-frequency
     maximum-dead-containers maximum-dead-containers-per-container minimum-container-ttl-duration volume-stats-agg-period`,
  ),
  ignoredFlags(
    'it configures cAdvisor, which is not used',
    `application-metrics-count-limit boot-id-file machine-id-file container-hints enable-load-reader event-storage-age-limit
     event-storage-event-limit global-housekeeping-interval housekeeping-interval log-cadvisor-usage storage-driver-buffer-duration
     storage-driver-db storage-driver-host storage-driver-password storage-driver-secure storage-driver-table storage-driver-user`,
  ),
];
