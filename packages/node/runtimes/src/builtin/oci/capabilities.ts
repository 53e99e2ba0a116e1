import type { ContainerSecurity } from '../../runtime.js';

/** All Linux capabilities, in numeric order; see capabilities(7). */
export const allCapabilities = names(`
  CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN
  NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME
  SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON
  BPF CHECKPOINT_RESTORE`);

/** The capabilities that a container gets by default, as in containerd. */
const defaults = names(
  'CHOWN DAC_OVERRIDE FSETID FOWNER MKNOD NET_RAW SETGID SETUID SETFCAP SETPCAP NET_BIND_SERVICE SYS_CHROOT KILL AUDIT_WRITE',
);

/**
 * Computes a container's capabilities in containerd's order: add `ALL`, drop `ALL`, add by name, drop by
 * name. The result's `missing` lists requested ones that the node cannot grant.
 */
export function capabilitiesOf(
  security: Pick<ContainerSecurity, 'privileged' | 'addCapabilities' | 'dropCapabilities'>,
  host: { readonly capabilities: readonly string[]; readonly restrictsDevices: boolean },
): { readonly granted: readonly string[]; readonly missing: readonly string[] } {
  if (security.privileged) return { granted: host.capabilities, missing: [] };
  const add = security.addCapabilities.map(fullName);
  const drop = security.dropCapabilities.map(fullName);
  const start = add.includes('CAP_ALL') ? allCapabilities : defaults;
  const wanted = [...(drop.includes('CAP_ALL') ? [] : start), ...add].filter((name) => !drop.includes(name));
  // Withhold CAP_MKNOD unless device access is restricted, or a container could create device nodes and open the host's disks.
  const available = host.capabilities.filter((name) => name !== 'CAP_MKNOD' || host.restrictsDevices);
  return {
    granted: available.filter((name) => wanted.includes(name)),
    missing: add.filter((name) => name !== 'CAP_ALL' && !available.includes(name)),
  };
}

function names(list: string): readonly string[] {
  return list.trim().split(/\s+/).map(fullName);
}

function fullName(name: string): string {
  return `CAP_${name.toUpperCase().replace(/^CAP_/, '')}`;
}
