/** People whose connections to the API are kept for their next question. */
export const apiClientsMax = 100;
/** Until a store member counts as one that does not answer. */
export const memberTimeoutMs = 800;
/** What a browser sends to sign in: a code, or a token of some kilobytes. */
export const bodyBytesMax = 64 * 1_024;
/** Until a port of a pod counts as one that cannot be reached. */
export const podConnectTimeoutMs = 15_000;
/** How long a pod's page stays open that nobody uses. */
export const podPageIdleMs = 15 * 60_000;
/** Pages of pods that are open at once, of one person and of all; of one's own the oldest ends for a new one. */
export const podPagesOfPersonMax = 20;
export const podPagesMax = 500;
/** Of one page: links that were made and not followed yet. */
export const podPageKeysMax = 20;
