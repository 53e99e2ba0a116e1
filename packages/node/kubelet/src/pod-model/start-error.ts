/** A failed container start: the reason and message for `state.waiting`, and the retry delay. */
export class StartError extends Error {
  override readonly name = 'StartError';
  readonly reason: string;
  readonly retryMs: number | undefined;

  constructor(reason: string, message: string, retryMs?: number) {
    super(message);
    this.reason = reason;
    this.retryMs = retryMs;
  }
}
