import type { ArchitectureName } from './system-calls.js';

/** Which system calls a container may make, whatever text or list it comes from. */
export interface SeccompProfile {
  /** For calls that no rule is about. */
  readonly defaultAction: Action;
  /** Ways to call the kernel that the rules hold for; by any other a program is killed. */
  readonly architectures: readonly ArchitectureName[];
  /** `SECCOMP_FILTER_FLAG_…` */
  readonly flags: number;
  /** Those without conditions count first, then the first whose conditions hold. */
  readonly rules: readonly Rule[];
}

export interface Rule {
  /** Names that an architecture does not know are left out there. */
  readonly names: readonly string[];
  readonly action: Action;
  /** All of them hold for the rule to count. */
  readonly conditions: readonly Condition[];
}

/** Compares one of a call's arguments, as an unsigned number of 64 bits. */
export interface Condition {
  /** 0 to 5 */
  readonly argument: number;
  readonly operator: (typeof operators)[number];
  /** For `MASKED_EQ` the bits that count. */
  readonly value: bigint;
  /** For `MASKED_EQ` what those bits have to be. */
  readonly valueTwo: bigint;
}

export const operators = ['NE', 'LT', 'LE', 'EQ', 'GE', 'GT', 'MASKED_EQ'] as const;

/** What a filter returns to the kernel: `SECCOMP_RET_…`, with an errno in its lower half. */
export type Action = number;

export const actions = {
  killProcess: 0x8000_0000,
  killThread: 0,
  trap: 0x0003_0000,
  trace: 0x7ff0_0000,
  log: 0x7ffc_0000,
  allow: 0x7fff_0000,
} as const;

export const errnos = { EPERM: 1, ENOSYS: 38 } as const;

/** The call fails with this errno. */
export function refuse(errno: number): Action {
  return 0x0005_0000 + errno;
}

/** Keeps the processor's speculation on, as runc does: `SECCOMP_FILTER_FLAG_SPEC_ALLOW`. */
export const defaultFlags = 4;
