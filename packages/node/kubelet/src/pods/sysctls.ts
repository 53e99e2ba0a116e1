import type { Pod } from '@flotilla/api';
import type { AdmissionRejection } from '../pod-model/admission.js';

/** Kubernetes' safe sysctls, which cannot affect other pods. */
const safe = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
]);

/**
 * Writes a sysctl's name with dots between its parts. As in sysctl.d(5), the first dot or slash is the separator, and
 * the other character stands for a dot within a part, such as in the interface `eth0.100`.
 */
export function dottedSysctl(name: string): string {
  const isPath = /^[^.]*\//.test(name);
  if (!isPath) return name;
  const parts = name.split('/');
  return parts.map((part) => part.replaceAll('.', '/')).join('.');
}

/** @param allowed `allowedUnsafeSysctls`: names, or prefixes that end with `*` */
export function sysctlRejection({ spec }: Pod, allowed: readonly string[]): AdmissionRejection | undefined {
  for (const { name: given } of spec.securityContext?.sysctls ?? []) {
    const name = dottedSysctl(given);
    const problem = problemOf(name, spec, allowed.map(dottedSysctl));
    if (problem !== undefined)
      return { reason: 'SysctlForbidden', message: `forbidden sysctl: ${JSON.stringify(name)} ${problem}` };
  }
  return undefined;
}

function problemOf(name: string, { hostNetwork, hostIPC }: Pod['spec'], allowed: readonly string[]): string | undefined {
  const allDots = name.replaceAll('/', '.');
  if (allDots.startsWith('net.') && hostNetwork === true) return 'not allowed with host net enabled';
  if (/^(kernel\.(shm|msg|sem)|fs\.mqueue\.)/.test(allDots) && hostIPC === true) return 'not allowed with host ipc enabled';

  const isAllowed = allowed.some((entry) => (entry.endsWith('*') ? name.startsWith(entry.slice(0, -1)) : name === entry));
  return safe.has(name) || isAllowed ? undefined : 'not allowlisted';
}
