export interface Check {
  readonly name: string;
  /** Whether a failure is only a warning. */
  readonly warning?: boolean;
  /** @returns the problem and how to fix it, or undefined if the check passes */
  problem(): string | undefined | Promise<string | undefined>;
}
