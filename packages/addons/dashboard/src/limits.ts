/** The number of users whose API clients are cached. */
export const apiClientsMax = 100;
/** How many namespaces are checked at a time for a user's access. */
export const accessReviewsAtOnce = 20;
/** How a request for changes watches its kinds. Each watch takes at least a second, and may replay the store's history. */
export const watchPace = { atOnce: { min: 4, first: 8, max: 32 }, slowMs: 2_000 } as const;
/** How it lists them. Each list is held whole. */
export const listPace = { atOnce: { min: 1, first: 4, max: 4 }, slowMs: 2_000 } as const;
/** How many revisions a request for changes may date. Each costs a list of all Leases. */
export const timeLookupsMax = 64;
/** After this long, a store member is shown as unreachable. */
export const memberTimeoutMs = 800;
/** The limit for JSON request bodies. The largest is a sign-in code or token of a few kilobytes. */
export const bodyBytesMax = 64 * 1_024;
/** The timeout for connecting to a pod's port. */
export const podConnectTimeoutMs = 15_000;
/** A proxied pod web page is closed after this long without use. */
export const podPageIdleMs = 15 * 60_000;
/**
 * The maximum number of proxied pod web pages per user, and in total. At the per-user limit, a new page
 * closes that user's least recently used one.
 */
export const podPagesPerUserMax = 20;
export const podPagesMax = 500;
/** The maximum number of unredeemed single-use links to one proxied pod web page. Above it, the oldest is revoked. */
export const podPageKeysMax = 20;
