/** `execFile` options for a program that normally takes milliseconds, such as `ip`, so that one that hangs fails and can be retried. */
export const hostCommandLimit = { timeout: 30_000, killSignal: 'SIGKILL' } as const;
