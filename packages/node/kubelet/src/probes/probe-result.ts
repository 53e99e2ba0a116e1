export interface ProbeResult {
  readonly healthy: boolean;
  /** Text for the event, such as `HTTP probe failed with statuscode: 503`. */
  readonly output: string;
  /** Set if the probe succeeded with a warning. */
  readonly warning?: string;
  /** True if the probe could not be run. The result then counts as neither a success nor a failure. */
  readonly isVoid?: boolean;
}
