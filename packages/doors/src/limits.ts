/** A door that could not be opened, such as one whose port somebody else holds, is asked for again after this long. */
export const reopenRetry = { baseMs: 500, maxMs: 10_000 } as const;
/** How long a process inside may take to accept a connection. */
export const connectTimeoutMs = 5_000;
/** UDP has no connections: who has been silent this long, and heard nothing, is forgotten. */
export const datagramIdleMs = 60_000;
/** Clients of one UDP door at a time; of more, the oldest is forgotten. */
export const datagramClientsMax = 1_000;
/** A port that stays unavailable is reported again this often, because events expire after an hour. */
export const reportIntervalMs = 1_800_000;
