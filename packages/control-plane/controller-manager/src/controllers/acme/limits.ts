const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
export const weekMs = 7 * 24 * hourMs;

/**
 * The delay after each failed attempt, and after all later ones. Let's Encrypt allows five failed validations per
 * hostname and hour, and pauses a hostname that keeps failing more than about once a day.
 */
export const retryDelaysMs = [2 * minuteMs, 8 * minuteMs, 30 * minuteMs, hourMs, 2 * hourMs, 4 * hourMs, 8 * hourMs] as const;
export const retryDelayMsMax = 24 * hourMs;
/** The longest `Retry-After` that is obeyed. Let's Encrypt's longest window is a week. */
export const retryAfterMsMax = 7 * 24 * hourMs;
/** Let's Encrypt's limit of new orders per account. It exempts renewals, as it does from the next. */
export const accountOrders = { count: 300, windowMs: 3 * hourMs } as const;
/** Let's Encrypt's limit of new certificates per registered domain and week. */
export const certificatesPerDomain = 50;
/** The part of that supply which a domain's only namespace leaves for the next one, and for users outside the cluster. */
export const domainReserve = 0.2;
/** Let's Encrypt's limit of certificates for one set of hostnames. */
export const duplicates = { count: 5, windowMs: weekMs } as const;
/** Keeps one namespace from using up the account's limit. */
export const namespaceOrders = { count: 30, windowMs: hourMs } as const;
/** How long a certificate makes an order for the same hostnames a renewal. Let's Encrypt's last 90 days at most. */
export const renewalMemoryMs = 90 * 24 * hourMs;
/** The ledger of orders is a ConfigMap, which holds 1 MiB. */
export const ledgerBytesMax = 960 * 1_024;
/** The interval between requests for a certificate's renewal information. `Retry-After` chooses it between `min` and `max`. */
export const renewalInfoMs = { min: minuteMs, usual: 6 * hourMs, max: 24 * hourMs, afterError: hourMs } as const;
/** However late the CA's window is, a certificate is renewed after this part of its lifetime, so that retries have time. */
export const latestRenewal = 0.9;
/** Let's Encrypt's limit for one certificate. */
export const hostsMax = 100;
/** Orders run one at a time, so this is how long one can delay the others. */
export const orderTimeoutMs = 5 * minuteMs;
export const requestTimeoutMs = 30_000;
export const responseBytesMax = 2 ** 20;
/** The interval between polls of an order doubles within this range. */
export const pollIntervalMs = { first: 1_000, last: 8_000 } as const;
/** The pause before each pass. It batches changes, and lets a Secret arrive that was applied together with its Ingress. */
export const settleMs = 1_000;
/** The longest pause between passes, which also bounds the effect of a changed wall clock. */
export const resyncMs = minuteMs;
export const messageLengthMax = 1_000;
