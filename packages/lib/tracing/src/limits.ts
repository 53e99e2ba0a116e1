/** The default queue size and batch size of the OpenTelemetry SDKs. */
export const queuedSpansMax = 2_048;
export const batchSpansMax = 512;
/** The longest that a span waits for its batch to fill. Short, because a user may be watching. */
export const batchDelayMs = 1_000;
/** The timeout of one export request, which is the OTLP default. */
export const exportTimeoutMs = 10_000;
/** The backoff between failed exports. */
export const retryBackoff = { baseMs: 1_000, maxMs: 60_000 } as const;
/** The timeout of the final export at shutdown. */
export const lastExportTimeoutMs = 1_000;
