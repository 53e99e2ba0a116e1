import { ConfigError } from '@flotilla/process';

/** What must still work after a machine's turn, if it worked before. */
export const checkNames = ['secrets', 'writes', 'ports', 'pods'] as const;
export type CheckName = (typeof checkNames)[number];

export interface FailedCheck {
  readonly check: CheckName;
  readonly reason: string;
  /** Waiting cannot repair it. */
  readonly isFinal?: boolean;
}

export function failureText({ check, reason }: FailedCheck): string {
  return `the check "${check}" fails: ${reason} (to accept that, pass --skip-check=${check} to "flotilla change settings")`;
}

/** @throws ConfigError for an unknown name */
export function parseCheckNames(given: readonly string[]): readonly CheckName[] {
  const unknown = given.find((text) => !checkNames.some((name) => name === text));
  if (unknown !== undefined) throw new ConfigError(`--skip-check: want a list of ${checkNames.join(', ')}, not "${unknown}"`);
  return checkNames.filter((name) => given.includes(name));
}
