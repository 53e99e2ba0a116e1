import { isOlderVersion } from '@flotilla/process';

/** The roles of machines, in the order in which they are upgraded. */
export const roles = ['store host', 'control plane', 'node'] as const;
export type Role = (typeof roles)[number];

export interface MachineVersion {
  readonly name: string;
  readonly role: Role;
  /** Flotilla's release; undefined if the machine did not report one. */
  readonly version: string | undefined;
  /** What else to know about it, such as `NotReady`. */
  readonly note: string;
}

/** The machines that must be upgraded before one with this role may run `version`. */
export function machinesToUpgradeFirst(
  machines: readonly MachineVersion[],
  role: Role,
  version: string,
): readonly MachineVersion[] {
  const comesEarlier = (other: MachineVersion) => roles.indexOf(other.role) < roles.indexOf(role);
  const mayBeOlder = (other: MachineVersion) => other.version === undefined || isOlderVersion(other.version, version);
  return machines.filter(comesEarlier).filter(mayBeOlder);
}
