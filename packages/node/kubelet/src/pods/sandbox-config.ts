import { isComposePod, type Pod } from '@flotilla/api';
import type { PodSandboxConfig, PortMapping } from '@flotilla/runtimes';
import { type ClusterDns, podDns, readHostDns } from '../network/dns-config.ts';
import { kernelHostname } from '../network/hosts-file.ts';
import { podUid } from '../pod-model/pod-state.ts';
import { sandboxSecurity } from './security.ts';
import { dottedSysctl } from './sysctls.ts';

export interface NodeIdentity {
  readonly nodeName: string;
  readonly hostIp: string;
  readonly dns: ClusterDns;
  /** The path of the host's resolver configuration, from `--resolv-conf`. */
  readonly resolvConf: string;
}

/**
 * Builds the configuration for `runPodSandbox`.
 * @param runtimeHandler the handler of the pod's RuntimeClass
 */
export function sandboxConfig(
  pod: Pod,
  { nodeName, hostIp, dns, resolvConf }: NodeIdentity,
  logDirectory: string,
  runtimeHandler: string,
  warnOfDns?: (message: string, reason?: string) => void,
): PodSandboxConfig {
  const { metadata, spec, status } = pod;
  return {
    podUid: podUid(pod),
    namespace: metadata.namespace ?? '',
    name: metadata.name ?? '',
    nodeName,
    hostname: spec.hostNetwork === true ? nodeName : kernelHostname(pod, dns.domain),
    hostAddress: spec.hostNetwork === true ? hostIp : undefined,
    labels: metadata.labels ?? {},
    annotations: metadata.annotations ?? {},
    dns: podDns(pod, dns, readHostDns(resolvConf), warnOfDns),
    ...(isComposePod(pod) && spec.hostNetwork !== true && { hasDockerDns: true }),
    hostPid: spec.hostPID === true,
    hostIpc: spec.hostIPC === true,
    shareProcesses: spec.shareProcessNamespace === true,
    sysctls: Object.fromEntries((spec.securityContext?.sysctls ?? []).map(({ name, value }) => [dottedSysctl(name), value])),
    cgroupParent: status?.qosClass === undefined || status.qosClass === 'Guaranteed' ? '' : status.qosClass.toLowerCase(),
    logDirectory,
    runtimeHandler,
    portMappings: spec.hostNetwork === true ? [] : portMappings(pod),
    security: sandboxSecurity(pod),
  };
}

function portMappings({ spec }: Pod): PortMapping[] {
  return [...spec.containers, ...(spec.initContainers ?? [])].flatMap(({ ports = [] }) =>
    ports.flatMap(({ protocol = 'TCP', containerPort, hostPort = 0, hostIP: hostIp = '' }) =>
      hostPort === 0 ? [] : [{ protocol: protocol as PortMapping['protocol'], containerPort, hostPort, hostIp }],
    ),
  );
}
